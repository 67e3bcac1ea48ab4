export function describeInstallationError(error: unknown): string | undefined;
