/**
 * Import this module first. It makes the process reuse protobuf writers, which speeds up encoding (see
 * kit/wire/next-writer).
 */
Object.assign(globalThis, { typekvReusesWriters: true });
