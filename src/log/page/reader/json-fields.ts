import { isJson } from '../../../common/text/json-text.js';

export interface Field {
  readonly name: string;
  /** The value exactly as it was written. */
  readonly json: string;
}

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\]:,]/g;

/**
 * Returns the fields of a JSON object in order, and none for any other text. JSON.parse alone would round large numbers
 * and drop repeated fields.
 */
export function fieldsOf(text: string): Field[] {
  if (!text.trimStart().startsWith('{') || !isJson(text)) return [];
  const fields: Field[] = [];
  let depth = 0;
  let name: string | undefined;
  let start = 0;
  for (const { 0: token, index } of text.matchAll(TOKEN)) {
    if (depth === 1) {
      if (token.startsWith('"')) name ??= JSON.parse(token) as string;
      else if (token === ':') start = index + 1;
      else if (name !== undefined && (token === ',' || token === '}')) {
        fields.push({ name, json: text.slice(start, index).trim() });
        name = undefined;
      }
    }
    if (token === '{' || token === '[') depth++;
    if (token === '}' || token === ']') depth--;
  }
  return fields;
}
