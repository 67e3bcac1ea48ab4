import { type handleBidiStreamingCall, type Server, type ServiceDefinition, status } from '@grpc/grpc-js';
import {
  type ServerReflectionRequest,
  ServerReflectionResponse,
  ServerReflectionService,
} from '#cluster/services/gen/reflection';
import type * as FileDescriptors from './file-descriptors';

/**
 * Adds gRPC server reflection, with which tools such as `grpcurl` discover the services and their messages.
 * @param services the full names of the services
 */
export function addReflection(server: Server, services: readonly string[]): void {
  const serverReflectionInfo: handleBidiStreamingCall<ServerReflectionRequest, ServerReflectionResponse> = (call) => {
    call.on('data', (request: ServerReflectionRequest) => call.write(answer(request, services)));
    call.on('end', () => call.end());
  };
  const definition = ServerReflectionService as ServiceDefinition;
  server.addService(definition, { serverReflectionInfo });
  // Older clients only know the service by this name. Its messages are the same.
  const path = ServerReflectionService.serverReflectionInfo.path.replace('.v1.', '.v1alpha.');
  server.addService(
    { serverReflectionInfo: { ...definition['serverReflectionInfo']!, path } },
    { serverReflectionInfo },
  );
}

function answer(request: ServerReflectionRequest, services: readonly string[]): ServerReflectionResponse {
  const of = { validHost: request.host, originalRequest: request };
  if (request.listServices !== undefined)
    return ServerReflectionResponse.create({
      ...of,
      listServicesResponse: { service: services.map((name) => ({ name })) },
    });
  const files = filesFor(request);
  if (files !== undefined)
    return ServerReflectionResponse.create({ ...of, fileDescriptorResponse: { fileDescriptorProto: files } });
  return ServerReflectionResponse.create({
    ...of,
    errorResponse: { errorCode: status.NOT_FOUND, errorMessage: 'this server does not have it' },
  });
}

/**
 * The file descriptors that a request asks for. Requests for extensions find nothing, because our `.proto` files have
 * none.
 */
function filesFor({ fileByFilename, fileContainingSymbol }: ServerReflectionRequest): Uint8Array[] | undefined {
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  const { fileNamed, fileDeclaring } = require('./file-descriptors') as typeof FileDescriptors;
  if (fileByFilename !== undefined) return fileNamed(fileByFilename);
  return fileContainingSymbol === undefined ? undefined : fileDeclaring(fileContainingSymbol);
}
