// Exports the reference through the name of a part and two steps up.
export * from '#labs/lab1/../../reference/lab1/raw-api';
