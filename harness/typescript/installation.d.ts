export function describeInstallationError(error: unknown): string | undefined;
export function findPackage(folder: string, name: string): string | undefined;
