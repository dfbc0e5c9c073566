import { readFileSync } from 'node:fs';
import { BinaryReader } from '@bufbuild/protobuf/wire';
import type { Server, ServerDuplexStream } from '@grpc/grpc-js';
import { ReflectionService } from '@grpc/reflection';

/** A FileDescriptorSet of all files in proto/, written by the build. */
const DESCRIPTORS = new URL('../generated/descriptors.binpb', import.meta.url);

type Stream = ServerDuplexStream<unknown, unknown>;

/** Adds server reflection (v1 and v1alpha) to a server. Import this module only when needed: it loads a protobuf parser. */
export function addGrpcReflection(server: Pick<Server, 'addService'>): void {
  const fileDescriptorProtos = filesOf(readFileSync(DESCRIPTORS));
  const reflection = new ReflectionService({
    files: { format: 'Protocol Buffer 3 EnumDescriptorProto', type: {}, fileDescriptorProtos },
  });
  reflection.addToServer({
    addService(definition, implementation) {
      const serve = implementation['ServerReflectionInfo'] as (stream: Stream) => void;
      server.addService(definition, {
        ServerReflectionInfo(stream: Stream) {
          serve(stream);
          applyBackpressure(stream);
        },
      });
    },
  });
}

/**
 * Stops reading requests while the client is not reading responses. The reflection library would otherwise buffer the
 * responses without limit.
 */
function applyBackpressure(stream: Stream): void {
  stream.on('data', () => {
    if (stream.writableNeedDrain) stream.pause();
  });
  stream.on('drain', () => stream.resume());
}

/** Splits a FileDescriptorSet, whose only field is the list of files. */
function filesOf(descriptorSet: Buffer): Buffer[] {
  const reader = new BinaryReader(descriptorSet);
  const files: Buffer[] = [];
  while (reader.pos < reader.len) {
    reader.tag();
    files.push(Buffer.from(reader.bytes()));
  }
  return files;
}
