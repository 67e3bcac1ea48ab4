/**
 * The blocks of an engine's files: the ranges of bytes that it has written or read with one call. A random byte is
 * nearly always a part of a value. The blocks tell where the headers, indexes and footers of any format are.
 */
import type { FileInfo } from '#kit/design/files';
import { quantity } from '#kit/quantity';
import type { Draws } from '#grader/parts/scenarios/draws';
import type { About } from '#harness/simulation/files/simulated-files';

import { roleOf } from './call-kinds';

/** A block of at most this size may be a header. */
const HEADER_BYTES_MAX = 64;
/** A larger block has its own header and trailer within so many bytes of its ends. */
const EDGE_BYTES = 16;
/** The number of bytes that are chosen at each end of a larger block, and in its middle. */
const SAMPLES = 4;

interface Block {
  readonly call: 'write' | 'read';
  readonly offset: number;
  readonly length: number;
  /** Whether an earlier write had the same offset and length. */
  readonly isRewritten: boolean;
  /** The number of a write, counted from 1. It is 0 for a read. */
  readonly number: number;
}

export interface Place {
  readonly name: string;
  readonly byte: number;
}

export class Blocks {
  /** By file, the oldest first. */
  private readonly blocks = new Map<string, Block[]>();

  private writes = 0;

  /** Follows a call of the engine that writes the files. */
  follow({ call, name = '', to = '', offset = 0, length = 0 }: About): void {
    const known = this.blocks.get(name) ?? [];
    if (call === 'rename') this.blocks.set(to, known);
    if (call === 'rename' || call === 'remove') this.blocks.delete(name);
    if (call !== 'write' || length === 0) return;
    const isRewritten = known.some((block) => block.offset === offset && block.length === length);
    const others = known.filter((block) => block.offset < offset || block.offset + block.length > offset + length);
    this.blocks.set(name, [...others, { call, offset, length, isRewritten, number: ++this.writes }]);
  }

  /** Follows a call of an engine that reads the finished files. */
  followRead({ call, name = '', offset = 0, length = 0 }: About): void {
    const known = this.blocks.get(name) ?? [];
    if (call === 'read' && !known.some((block) => block.offset === offset && block.length === length))
      known.push({ call, offset, length, isRewritten: false, number: 0 });
  }

  /** The bytes to damage: first each byte of each kind of header, and then some bytes of each other kind of block. */
  choosePlaces(draws: Draws, files: readonly FileInfo[]): Place[] {
    const kinds = new Map<string, { name: string; block: Block; isHeader: boolean }[]>();
    for (const { name, size } of files)
      for (const block of this.blocks.get(name) ?? []) {
        const { call, offset, length, isRewritten } = block;
        if (length === 0 || offset + length > size) continue;
        const isFixed = offset === 0 || (isRewritten && length <= HEADER_BYTES_MAX);
        const where = isFixed ? offset : offset + length === size ? 'end' : 'middle';
        const isHeader = where !== 'middle' && length <= HEADER_BYTES_MAX;
        const kind = [roleOf(name), call, where, isHeader || Math.clz32(length) >> 1].join();
        kinds.set(kind, [...(kinds.get(kind) ?? []), { name, block, isHeader }]);
      }
    const places = [...kinds.values()].flatMap((blocks) => {
      const { name, block, isHeader } = blocks.at(-1)!;
      if (isHeader) return Array.from({ length: block.length }, (_, i) => ({ name, byte: block.offset + i, rank: -1 }));
      return Array.from({ length: 3 * SAMPLES }, (_, rank) => {
        const drawn = draws.oneIn(3) ? blocks.at(-1)! : draws.oneOf(blocks);
        const { offset, length } = drawn.block;
        const inset = draws.below(rank % 3 === 2 ? length : Math.min(length, EDGE_BYTES));
        return { name: drawn.name, byte: rank % 3 === 1 ? offset + length - 1 - inset : offset + inset, rank };
      });
    });
    return places.toSorted((left, right) => left.rank - right.rank);
  }

  /** Draws a byte of one of the last writes. */
  drawRecent(draws: Draws): Place | undefined {
    const all = [...this.blocks].flatMap(([name, blocks]) => blocks.map((block) => ({ name, ...block })));
    if (all.length === 0) return undefined;
    const { name, offset, length } = draws.oneOf(all.toSorted((left, right) => left.number - right.number).slice(-3));
    return { name, byte: offset + draws.below(length) };
  }

  /** `byte 520 of "tree", which is byte 8 of a write of 32 bytes at offset 512`. */
  describe({ name, byte }: Place): string {
    const place = `byte ${byte} of ${JSON.stringify(name)}`;
    const block = this.blocks
      .get(name)
      ?.findLast(({ call, offset, length }) => call === 'write' && offset <= byte && byte < offset + length);
    if (block === undefined) return place;
    const write = `a write of ${quantity(block.length, 'byte')} at offset ${block.offset}`;
    return `${place}, which is byte ${byte - block.offset} of ${write}`;
  }
}
