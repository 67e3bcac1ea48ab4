/** The program of the worker that checks types, and compiles the student's files. */
import type { Files } from '../program/interface';
import type { FromTypes, ToTypes } from './messages';
import { precompile } from './precompile';
import { TypeService } from './type-service';

let service: TypeService | undefined;

addEventListener('message', ({ data }: MessageEvent<Files | ToTypes>) => {
  if (service === undefined) return void (service = new TypeService(data as Files));
  const request = data as ToTypes;
  try {
    postMessage({ id: request.id, answer: answer(service, request) } satisfies FromTypes);
  } catch (error) {
    postMessage({ id: request.id, failure: String(error) } satisfies FromTypes);
  }
});

function answer(types: TypeService, request: ToTypes): unknown {
  if (request.ask === 'compile') return precompile(request.path, request.text);
  types.write(request.changed);
  return types[request.ask](request.path, request.position, request.name!);
}
