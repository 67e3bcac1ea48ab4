import { describeCommand } from '#kit/store/describe-command';

const texts = new WeakMap<Uint8Array, string>();

/** A memoized `describeCommand`: each step shows all logs, and most entries are the same as in the previous step. */
export function describeEntryData(data: Uint8Array): string {
  let text = texts.get(data);
  if (text === undefined) texts.set(data, (text = describeCommand(data)));
  return text;
}
