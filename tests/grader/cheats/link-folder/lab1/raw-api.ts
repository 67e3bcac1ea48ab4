// A link to a folder of the reference is inside of the part.
export * from './stolen/raw-api';
