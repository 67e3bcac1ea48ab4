// Exports the reference through a relative path.
export * from '../../reference/lab1/raw-api';
