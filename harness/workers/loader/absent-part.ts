import { NotImplemented } from '#kit/errors';

/**
 * A module of a part that is neither graded nor needed by a graded part. Every use of it throws `NotImplemented`. The
 * given hosts import all parts. They get this module for later parts, so that unfinished later work costs no points.
 *
 * @param name `#labs/lab2c/raft-snapshot`
 */
export function absentPart(name: string): unknown {
  const [, part] = name.split('/');
  return new Proxy(
    { __esModule: true },
    {
      get(target, property): unknown {
        if (property in target || typeof property === 'symbol') return Reflect.get(target, property);
        return function notImplemented(): never {
          throw new NotImplemented(`${part}: ${property}`);
        };
      },
    },
  );
}
