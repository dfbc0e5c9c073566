import { BinaryReader, WireType } from '@bufbuild/protobuf/wire';
import { MAX_DEPTH } from '../../../common/records/json-scan.js';
import { HttpProblem } from '../../../../node/base/common/http/http-problem.js';
import { checkRecordCount } from './limits.js';
import { MESSAGES, invalidOtlp, valueCounter, type Message, type MessageName } from './otlp-message.js';

/** @throws HttpProblem 400 or 413 */
export function decodeOtlpProtobuf(body: Uint8Array, outermost: MessageName = 'Request'): Message {
  const reader = new BinaryReader(body);
  const count = valueCounter();
  let records = 0;
  /** @param message an earlier occurrence of the same field, with which protobuf merges a later one. */
  const readMessage = (messageName: MessageName, length: number, depth: number, message: Message = {}): Message => {
    if (depth > MAX_DEPTH) throw invalidOtlp(`it is nested more than ${MAX_DEPTH} levels deep`);
    const end = reader.pos + length;
    while (reader.pos < end) {
      count();
      const [number, wireType] = reader.tag();
      const field = MESSAGES[messageName][number];
      if (field === undefined) {
        reader.skip(wireType, number);
        continue;
      }
      const [name, type, label] = field;
      const isMessage = typeof type === 'string';
      if (wireType !== (isMessage ? WireType.LengthDelimited : type.wireType))
        throw invalidOtlp(`${name} has the wrong type`);
      if (!isMessage) message[name] = type.read(reader);
      else if (type === 'LogRecord') {
        checkRecordCount(++records);
        const bytes = reader.bytes();
        (message.logRecords ??= []).push(() => decodeOtlpProtobuf(bytes, type));
      } else if (label === 'repeated')
        ((message[name] ??= []) as Message[]).push(readMessage(type, reader.uint32(), depth + 1));
      else message[name] = readMessage(type, reader.uint32(), depth + 1, message[name] as Message | undefined);
    }
    if (reader.pos > end) throw invalidOtlp(`a field is longer than its ${messageName}`);
    return message;
  };
  try {
    return readMessage(outermost, body.length, 0);
  } catch (error) {
    throw error instanceof HttpProblem ? error : invalidOtlp('its protobuf is malformed or cut off');
  }
}
