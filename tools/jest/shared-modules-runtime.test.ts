/** Goal: an upgrade of jest cannot disable our runtime unnoticed. Method: this file itself runs in it. */
test("a package is loaded only once, even if jest's registry of modules is reset", async () => {
  const first = await import('@bufbuild/protobuf/wire');
  jest.resetModules();
  expect((await import('@bufbuild/protobuf/wire')).BinaryWriter).toBe(first.BinaryWriter);
});

test('a module exports values instead of getters', async () => {
  expect(Object.getOwnPropertyDescriptor(await import('#kit/bytes'), 'bytesOf')).toHaveProperty('value');
});
