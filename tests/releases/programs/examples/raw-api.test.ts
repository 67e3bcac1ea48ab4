/** An example of a test that you write yourself: a store on an engine in memory, without a simulation. */
import { rawGet, rawPut } from '#labs/lab1/raw-api';
import { StandaloneStorage } from '#labs/lab1/standalone-storage';
import { MemEngine } from '#kit/engines/mem-engine';

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

test('a get returns the value that was put', async () => {
  const storage = new StandaloneStorage(new MemEngine());
  await storage.start();
  await rawPut(storage, { cf: '', key: bytes('city'), value: bytes('Oslo') });
  const { value } = await rawGet(storage, { cf: '', key: bytes('city') });
  expect(new TextDecoder().decode(value)).toBe('Oslo');
  await storage.stop();
});
