import { createHash } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import { OTLPLogExporter as JsonExporter } from '@opentelemetry/exporter-logs-otlp-http';
import { OTLPLogExporter as ProtobufExporter } from '@opentelemetry/exporter-logs-otlp-proto';
import { BatchLogRecordProcessor, LoggerProvider } from '@opentelemetry/sdk-logs';
import { describe, expect, it } from 'vitest';
import { attribute, field, otlpJson, otlpProtobuf } from '../../../../../test/support/otlp.js';
import { entryText } from '../../../../../test/support/entry-text.js';
import { GZIP, JSON_TYPE, PROTOBUF, useIngestNode } from '../../../../../test/support/ingest-rig.js';
import { IdempotencyStore } from '../../../../node/api/entries/idempotency.store.js';

const { send, shared } = useIngestNode();

describe('POST /ingest', () => {
  it.each([
    ['lines', ' a \r\n\r\n\nb=c&%', [' a ', 'b=c&%']],
    ['equal lines', 'a\na\n', ['a', 'a']],
    ['a large number', '{"id":12345678901234567890}', ['{"id":12345678901234567890}']],
    ['an indented object', '{\n "a": "é"\n}\n', ['{\n "a": "é"\n}']],
    ['objects in a row', '{"a":"}{\\""}{"b":1}\n{}', ['{"a":"}{\\""}', '{"b":1}', '{}']],
    ['an array', '[{"a":[1,2]}, "b\\nc", "", null]', ['{"a":[1,2]}', 'b\nc', '', 'null']],
    ['lines of arrays', '["a"]\n["b"]', ['["a"]', '["b"]']],
    ['one line with an array', '["a","b"]', ['["a","b"]']],
    ['objects in a row beside text', '{}{}\na', ['{}', '{}', 'a']],
    ['text in brackets', '[1234]', ['[1234]']],
    ['broken JSON between objects', '{}\n{"a":\n{}', ['{}', '{"a":', '{}']],
    ['a line that is cut after its brace', '{\n{}\na\n{}', ['{', '{}', 'a', '{}']],
    ['an indented list with a mistake', '[\n {\n  "a": 1\n },\n]\n', ['[\n {\n  "a": 1\n },\n]']],
    ['indented objects with a mistake', '{}\n{\n "a": 1,\n}\n{\n "b": 2\n}', ['{}', '{\n "a": 1,\n}', '{\n "b": 2\n}']],
    ['a wrapped object without a comma', '{"a": 1\n "b": 2}', ['{"a": 1\n "b": 2}']],
    ['text that begins with a bracket', '[12:00] a,\n  b', ['[12:00] a,', '  b']],
    ['deep nesting', '['.repeat(9_000), ['['.repeat(9_000)]],
    ['joined files with marks', '\ufeff{}\n\ufeff{}', ['{}', '{}']],
    ['UTF-16', Buffer.from('\ufeffä\r\nb', 'utf16le'), ['ä', 'b']],
    ['undeclared gzip', gzipSync('a\nb'), ['a', 'b']],
    ['Kubernetes events', '{"kind":"EventList","apiVersion":"audit.k8s.io/v1","items":[{},{}]}', ['{}', '{}']],
    ['an empty body', '', []],
  ])('stores %s', async (_, body, lines) => {
    expect(await send('/ingest?timeout=30s', body)).toMatchObject({
      status: 200,
      json: { records: lines.length },
      lines,
    });
  });

  it.each(['text/plain', 'application/json', 'application/x-www-form-urlencoded', ';;'])(
    'reads gzip as %s',
    async (type) => {
      expect((await send('/ingest/', gzipSync('{}\n{}'), { ...GZIP, 'content-type': type })).keys).toEqual([
        'ingest',
        'ingest',
      ]);
    },
  );

  it("files each record under the path's key and its own usable keys", async () => {
    const own = ['{"key":"ö","n":NaN}', '{"k\\u0065y":["a","b","minichain/x"]}', '\0\0{"key":"c","cut":"of'];
    const none = ['{"key":7}', '{"key":"minichain/x"}', `{"key":"${'k'.repeat(257)}"}`, '{"a":{"key":"x"}}'];
    const { keys } = await send('/ingest/app/w%C3%A4b', [...own, ...none].join('\n'));
    expect(keys).toEqual([['app/wäb', 'ö'], ['app/wäb', 'a', 'b'], ['app/wäb', 'c'], ...none.map(() => 'app/wäb')]);
  });

  it('finds records and keys by path, and keeps an object that lacks the list', async () => {
    const body = '{"a":{"logs":[{"o":{"id":7}},{"o.id":"x","key":"y"},{}]}}\n{"b":1}';
    expect((await send('/ingest/k?records=a.logs&key-field=o.id', body)).keys).toEqual([
      ['k', '7'],
      ['k', 'y', 'x'],
      'k',
      'k',
    ]);
  });

  it.each([
    ['ISO-8859-1', Buffer.from('café\n\x80', 'latin1'), ['café', '€']],
    ['iso-8859-1', Buffer.from('café'), ['cafÃ©']],
    ['"Shift_JIS"', Buffer.from('955c', 'hex'), ['表']],
    ['utf-16be', Buffer.from('a\nä', 'utf16le').swap16(), ['a', 'ä']],
    ['utf-16', Buffer.from('\ufeffa\nä', 'utf16le').swap16(), ['a', 'ä']],
    ['UTF-16', Buffer.from('a\nä', 'utf16le').swap16(), ['a', 'ä']],
    ['utf-16', Buffer.from('a\nä', 'utf16le'), ['a', 'ä']],
    ['windows-1251', Buffer.from('\ufeffда'), ['да']],
    ['ks_c_5601-1987', Buffer.from('b9e6', 'hex'), ['방']],
    ['utf-32', Buffer.from('fffe0000e4000000', 'hex'), ['//4AAOQAAAA=']],
    ['utf-32', Buffer.from('text'), ['text']],
    ['US-ASCII', Buffer.from('Köln'), ['Köln']],
    ['us-ascii', Buffer.of(0xe9), [btoa('\xe9')]],
    ['windows-1252', Buffer.from('Łódź, Ávila'), ['Łódź, Ávila']],
    ['iso-8859-2', Buffer.from('Łódź'), ['Łódź']],
    ['utf-16le', Buffer.from('a\uf8ff', 'utf16le'), ['a\uf8ff']],
    ['unheard-of', Buffer.of(0xe9), [btoa('\xe9')]],
  ])('reads a body with the charset %s', async (charset, body, lines) => {
    expect((await send('/ingest', body, { 'content-type': `text/plain; charset=${charset}` })).lines).toEqual(lines);
  });

  it.each([
    ['application/json; charset=ISO-8859-1', Buffer.from('{"a":"Köln"}'), '{"a":"Köln"}'],
    ['application/x-ndjson; charset=utf-16', Buffer.from('{"a":"Köln"} '), '{"a":"Köln"}'],
    ['application/cloudevents+json; charset=windows-1251', Buffer.from('{"a":"да"}'), '{"a":"да"}'],
    ['application/json; charset=ISO-8859-1', Buffer.from('{"a":"Köln"}', 'latin1'), '{"a":"Köln"}'],
    ['application/json; charset=utf-16le', Buffer.from('{"a":"да"}', 'utf16le'), '{"a":"да"}'],
    ['application/json; charset=iso-2022-jp', Buffer.from('{"a":"\x1b$BI=\x1b(B"}'), '{"a":"表"}'],
  ])('converts %s only if it is not JSON in UTF-8 (%#)', async (type, body, line) => {
    expect((await send('/ingest', body, { 'content-type': type })).lines).toEqual([line]);
  });

  it('keeps OTLP in UTF-8 that is labelled as Latin-1', async () => {
    const body = '{"resourceLogs":[{"scopeLogs":[{"logRecords":[{"body":{"stringValue":"Köln"}}]}]}]}';
    const { lines } = await send('/v1/logs', body, { 'content-type': 'application/json; charset=ISO-8859-1' });
    expect(lines).toEqual([expect.stringContaining('Köln')]);
  });

  it.each([
    ['ks_c_5601-1987', '8c63b9e6', '똠방'],
    ['big5', '8840', '㇀'],
  ])('decodes an extension of %s correctly, or keeps its bytes', async (charset, hex, text) => {
    const body = Buffer.from(hex, 'hex');
    const { lines } = await send('/ingest', body, { 'content-type': `text/plain; charset=${charset}` });
    expect([text, body.toString('base64')]).toContain(lines[0]);
  });

  it('gives each subject its own prefix', async () => {
    const query = 'key-field=a&key-prefix=account/&key-field=o&key-prefix=order/&key-field=x&key-prefix=';
    const { keys, json } = await send(
      `/ingest/k?${query}`,
      '{"a":42,"o":[42,"ä"],"x":12345678901234567890}\n{"a":null,"o":""}',
    );
    expect(keys).toEqual([['k', 'account/42', 'order/42', 'order/ä', '12345678901234567890'], 'k']);
    expect(json).toEqual({ records: 2 });
  });

  it.each([
    ['t[].id', '{"t":[{"id":1},{},{"id":["a",null]},7]}', ['k', '1', 'a']],
    ['a.t[].u[].id', '{"a":{"t":[{"u":[{"id":1}]},{"u":[{"id":2}]}]}}', ['k', '1', '2']],
    ['t[].id', '{"t":{"id":1}}', ['k', '1']],
    ['t[].id', '{"t":[]}', 'k'],
    ['t[]', '{"t":[1,2]}', ['k', '1', '2']],
    ['t[].id', '{"t":[{"id":1}],"t[]":{"id":2}}', ['k', '2']],
    ['t[].id', `{"t":[${'{"id":1},'.repeat(2_000)}{"id":2}]}`, ['k', '1', '2']],
  ])('follows key-field=%s into lists (%#)', async (path, body, key) => {
    const { keys, json } = await send(`/ingest/k?key-field=${path}`, body);
    expect([keys[0], json]).toEqual([key, { records: 1 }]);
  });

  it('warns if it stops reading a very long list of subjects', async () => {
    const { json } = await send('/ingest/k?key-field=t[].id', `{"t":[${'{"id":1},'.repeat(10_000)}{"id":2}]}`);
    expect(json.warning).toContain('only the first 10000 values');
  });

  it.each(['', '{}\n{"id":null}'])('does not miss a subject in %j', async (body) => {
    expect((await send('/ingest?key-field=id', body)).json).not.toHaveProperty('warning');
  });

  it.each(['id', 'key'])('files a record once under each of 100 long values of "%s"', async (name) => {
    const ids = Array.from({ length: 100 }, (_, at) => String(at).padStart(200, '0'));
    const { stored, json } = await send('/ingest/k?key-field=id', JSON.stringify({ id: null, [name]: ids }));
    expect(json).toEqual({ records: 1 });
    expect(stored.filter(({ part = 1 }) => part === 1).flatMap(({ key }) => key)).toEqual(['k', ...ids]);
  });

  it.each([
    ['more than 128 keys', { id: [...Array(128).keys()] }, 128],
    ['not filed under its key-field', { id: 1.5 }, 1],
  ])('warns the sender and the operator: %s', async (warning, record, length) => {
    const { keys, json } = await send('/ingest/k?key-field=id', JSON.stringify(record));
    expect([keys.flat().length, json.warning]).toEqual([length, expect.stringContaining(warning)]);
    expect(
      shared()
        .logged.map(({ msg }) => msg)
        .join(),
    ).toContain(warning);
  });

  it.each([
    ['/ingest/k?key-field=a&records=r&key-prefix=p', '/ingest/*', '["k",{"records":"r","key-field":"a"}]', 'a'],
    ['/v1/logs?key-field=a', '/v1/logs', '["ingest",{}]', otlpJson([{}])],
  ])('keeps the stored form of the idempotency digest for %s', async (url, route, target, body) => {
    const sha256 = (text: string) => createHash('sha256').update(text).digest();
    await send(url, body, { 'idempotency-key': url });
    const { digest } = shared()
      .node.app.get(IdempotencyStore)
      .find(sha256(` ${url}`))!;
    expect(digest).toEqual(sha256([route, target, body].map((part) => `${part.length}:${part}`).join('')));
  });

  it('stores long records in parts, and encodes other bytes than UTF-8', async () => {
    const long = '😀"'.repeat(4_000);
    const latin1 = Buffer.from('{"key":"l","name":"café"}', 'latin1');
    const { stored, lines } = await send('/ingest', Buffer.concat([Buffer.from(`${long}\n`), latin1]));
    expect(stored).toMatchObject([
      { seq: 1, part: 1, parts: 2 },
      { seq: 1, part: 2, parts: 2 },
      { seq: 2, key: 'l', encoding: 'base64', line: latin1.toString('base64') },
    ]);
    expect(lines.slice(0, 2).join('')).toBe(long);
  });
});

describe('POST /v1/logs', () => {
  it.each([
    ['JSON', JsonExporter],
    ['protobuf', ProtobufExporter],
  ])("keeps the fields of the SDK's %s", async (_, Exporter) => {
    const exporter = new Exporter({ url: `http://127.0.0.1:${shared().port}/v1/logs` });
    const provider = new LoggerProvider({ processors: [new BatchLogRecordProcessor({ exporter })] });
    const attributes = { key: 'büro/😀', zero: 0, debt: -7, rate: 0.5, paid: false, note: '', list: ['a', 'b'] };
    const body = { raw: Uint8Array.of(255), nested: { a: 1 } };
    const { size } = shared().node.mempool;
    provider.getLogger('audit', '2').emit({
      timestamp: [1_800_000_000, 12],
      severityText: 'WARN',
      severityNumber: 13,
      eventName: 'e',
      body,
      attributes,
    });
    await provider.shutdown();
    const { key, line } = JSON.parse(entryText(shared().node.mempool.list(size, 1)[0]));
    expect(key).toEqual([expect.stringContaining('unknown_service'), 'büro/😀']);
    expect(JSON.parse(line)).toEqual({
      time: '2027-01-15T08:00:00.000000012Z',
      severity: 'WARN',
      severityNumber: 13,
      event: 'e',
      body: { ...body, raw: { base64: '/w==' } },
      attributes,
      resource: expect.objectContaining({ 'telemetry.sdk.language': 'nodejs' }),
      scope: { name: 'audit', version: '2' },
    });
  });

  it("files each record under the service's name", async () => {
    const records = ['a', 'minichain/x', ''].map((key) => ({
      attributes: [attribute('minichain.key', key)],
      future: 1,
    }));
    const answer = await send('/v1/logs', otlpJson(records, [attribute('service.name', 'shop')]), JSON_TYPE);
    expect(answer).toMatchObject({ status: 200, text: '{}', keys: [['shop', 'a'], 'shop', 'shop'] });
  });

  it.each([
    ['{"intValue":9007199254740993}', '9007199254740993'],
    ['{"string_value":"a"}', '"a"'],
    ['"a"', '"a"'],
    ['{"user_id":7,"n":12345678901234567891,"2":1.10}', '{"user_id":7,"n":12345678901234567891,"2":1.10}'],
    ['{"stringValue":"a","flags":null}', '{"stringValue":"a","flags":null}'],
    ['{"kvlistValue":{"user_id":7}}', '{"kvlistValue":{"user_id":7}}'],
    ['{"arrayValue":{"values":[1,{"boolValue":false}]}}', '[1,false]'],
    ['"a","log_text":"b","attributes":{"c":1},"flags":1', '"a","unknown":{"log_text":"b","attributes":{"c":1}}'],
    ['{"futureValue":1}', '{"futureValue":1}'],
    ['{"doubleValue":"NaN"}', '"NaN"'],
    ['{"stringValue":"\\u00e9é\\ud83d\\ude00 \\ud83d \\\\u00e9"}', '"éé😀 \\ud83d \\\\u00e9"'],
  ])('keeps %s exact', async (value, json) => {
    expect((await send('/v1/logs', otlpJson([{ body: 0 }]).replace('0', value))).lines).toEqual([`{"body":${json}}`]);
  });

  it('finds subjects in the attributes, the resource and the body, and warns in the format of OTLP', async () => {
    const body = { kvlistValue: { values: [attribute('order', '7')] } };
    const records = [
      { attributes: [attribute('account.id', 'ä')], body },
      { attributes: [attribute('account.id', 'x'.repeat(300))] },
    ];
    const resource = [attribute('minichain.key', 'shop'), attribute('host.id', 'h')];
    const { keys, json } = await send(
      '/v1/logs?key-field=account.id&key-field=host.id&key-field=body.order',
      otlpJson(records, resource),
    );
    expect(keys).toEqual([
      ['shop', 'ä', 'h', '7'],
      ['shop', 'h'],
    ]);
    const { text } = await send('/v1/logs?key-field=body', otlpProtobuf('x'.repeat(300)));
    expect(text).toBe(field(1, field(2, json.partialSuccess.errorMessage)).toString());
  });

  it.each([
    { resourceLogs: [{ scopeLogs: [{ later: 1, logRecords: [] }, { logRecords: [{}] }] }] },
    { resourceLogs: [{ scopeLogs: [{ logRecords: [{}] }] }, { later: { a: 1 } }] },
  ])('stores the records of a batch with an unknown field beside an empty list (%#)', async (body) => {
    const { lines, json } = await send('/v1/logs', JSON.stringify(body));
    expect([lines, json.partialSuccess.errorMessage]).toEqual([['{}'], expect.stringContaining('unknown field')]);
  });

  it('merges a repeated resource, and reads the records of old exporters', async () => {
    const resource = (name: string) => field(1, field(1, field(1, name), field(2, field(1, 'x'))));
    const { lines } = await send('/v1/logs', field(1, resource('a'), resource('b'), field(1000, field(2))));
    expect(lines).toEqual(['{"resource":{"a":"x","b":"x"}}']);
  });

  it('encodes a record that is not UTF-8, skips unknown fields, and responds in protobuf', async () => {
    const body = Buffer.concat([otlpProtobuf(Buffer.of(0xe9)), field(99, 'future')]);
    const { text, headers, lines } = await send('/v1/logs', body, PROTOBUF);
    expect([text, headers.get('content-type'), lines]).toEqual([
      '',
      PROTOBUF['content-type'],
      [btoa('{"body":"\xe9"}')],
    ]);
  });
});
