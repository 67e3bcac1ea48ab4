// Imports a file outside of the part, which imports a module of Node.
export * from '#labs/lab1/../evil/x';
