import type { ActorState, Cell } from '#harness/report/story/story';
import type { SimulatedNode } from '#harness/simulation/simulated-node';
import { bytesOf, printBytes } from '#kit/bytes';
import type { Engine } from '#kit/engine';
import type { MemTree } from '#kit/engines/mem-tree';
import type { Storage } from '#kit/storage';

import type { Client, Stage } from '../stage';

/** The reference's store of lab1, on a simulated disk that can lose its power. */
export class SingleStore {
  /** If it is false, the store has the bug of writing with `sync: false`. */
  syncs = true;
  readonly node: SimulatedNode<Storage>;
  /** The memory that a power failure has destroyed. */
  private lost: readonly Cell[] = [];

  /** @param keys the keys that the box shows */
  constructor(
    private readonly stage: Stage,
    private readonly keys: readonly string[],
    readonly name = 'Store',
  ) {
    this.node = stage.context.store(async ({ engine }, code) => {
      const write: Engine['write'] = (batch, { sync }) => engine.write(batch, { sync: sync && this.syncs });
      const storage = new (code.load('#labs/lab1/standalone-storage').StandaloneStorage)({ ...engine, write });
      await storage.start();
      return storage;
    });
    stage.machine(name, () => this.box());
  }

  start(): Promise<void> {
    return this.node.start();
  }

  /** Cuts the power. All writes that are not synced are lost. */
  losePower(): void {
    this.lost = this.memory().map((cell) =>
      cell.is === 'pending' ? { ...cell, note: 'lost', is: 'lost' } : { text: 'erased' },
    );
    this.node.crash('lost');
  }

  /** @param beforeResponse is called when the store has written the value, to record a step */
  async put(client: Client, key: string, value: string, beforeResponse?: () => void): Promise<void> {
    const request = { key: bytesOf(key), value: bytesOf(value), cf: '' };
    this.stage.message(client.name, this.name, `put ${key}=${printBytes(request.value)}`);
    const { error } = await this.stage.code.load('#labs/lab1/raw-api').rawPut(this.node.service!, request);
    beforeResponse?.();
    this.stage.message(this.name, client.name, error || 'ok', error ? 'refused' : 'ok');
  }

  /** @param expected if the value is another one, the response is drawn as wrong. @returns the value, in quotes */
  async get(client: Client, key: string, expected?: string): Promise<string> {
    this.stage.message(client.name, this.name, `get ${key}`);
    const { rawGet } = this.stage.code.load('#labs/lab1/raw-api');
    const { value, notFound } = await rawGet(this.node.service!, { key: bytesOf(key), cf: '' });
    const found = notFound ? 'not found' : printBytes(value);
    const isWrong = expected !== undefined && found !== printBytes(bytesOf(expected));
    this.stage.message(this.name, client.name, found, isWrong ? 'refused' : 'ok');
    return found;
  }

  private box(): ActorState {
    const { isUp, incarnations, disk } = this.node;
    const standing = isUp ? (incarnations > 1 ? 'restarted' : '') : 'down';
    return {
      standing,
      isOff: !isUp,
      rows: { memory: isUp ? this.memory() : this.lost, disk: this.cells(disk.durableTree) },
    };
  }

  private memory(): Cell[] {
    const durable = this.cells(this.node.disk.durableTree).map(({ text }) => text);
    return this.cells(this.node.disk.tree).map(({ text }) =>
      durable.includes(text) ? { text } : { text, note: 'not synced', is: 'pending' },
    );
  }

  private cells(tree: MemTree): Cell[] {
    return this.keys.flatMap((key) => {
      const value = tree.get('default', bytesOf(key));
      return value === undefined ? [] : { text: `${key} = ${printBytes(value)}` };
    });
  }
}
