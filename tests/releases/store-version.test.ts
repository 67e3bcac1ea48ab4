import { VERSION } from '#grader/version';
import { VERSION as STORE_VERSION } from '#server/grpc/store-version';

test('server/grpc/store-version.ts has the version of package.json', () => {
  expect(STORE_VERSION).toBe(VERSION);
});
