export function readCacheFile(file: string): Buffer;
export function writeCacheFile(file: string, content: string | Uint8Array): void;
