import { normalizePath, type Plugin } from 'vite';
import { FORM, PLACEHOLDER } from '../../common/text/texts.js';
import { FOLDER, listLanguages, readLanguage, type Texts } from './language-folder.js';

export const CODES = listLanguages().codes;

/** Returns why `text` is not a valid translation of `english`, or undefined if it is valid. */
export function faultOf(text: string | undefined, english: string): string | undefined {
  if (!text) return 'is missing';
  if (/[{}]/.test(text.replaceAll(PLACEHOLDER, ''))) return 'has a brace that is not part of a placeholder';
  const hasOther = (forms: string): boolean => [...forms.matchAll(FORM)].some(([, form]) => form === 'other');
  if ([...text.matchAll(PLACEHOLDER)].some(([, , forms]) => forms && !hasOther(forms)))
    return 'has a plural without "other"';
  const [own, wanted] = [text, english].map((each) => [...new Set(placeholdersOf(each))].sort().join(', '));
  return own === wanted ? undefined : `has the placeholders (${own}), but English has (${wanted})`;
}

function placeholdersOf(text: string): string[] {
  const inForms = (forms = ''): string[] => [...forms.matchAll(FORM)].flatMap((form) => placeholdersOf(form[2]!));
  return [...text.matchAll(PLACEHOLDER)].flatMap(([, place, forms]) => inForms(forms).concat(place!));
}

/** Returns the texts whose keys match `names`. Missing or invalid translations fall back to English. */
export function textsOf(language: Texts, names: RegExp): Texts {
  const wanted = Object.entries(readLanguage('en')).filter(([name]) => names.test(name));
  return Object.fromEntries(
    wanted.map(([name, text]) => [name, faultOf(language[name], text) ? text : language[name]!]),
  );
}

/**
 * Vite plugin that provides the module `virtual:languages`. It also splits each language file into `parts`, which are
 * patterns of text keys, and provides one small script per part.
 */
export function languageFiles(parts: Readonly<Record<string, RegExp>>): Plugin {
  const entryOf = (code: string): string => {
    const loads = Object.keys(parts).map((part) => `${part}: () => import('virtual:languages/${part}-${code}')`);
    return `{ code: '${code}', name: ${JSON.stringify(readLanguage(code)['language.name'] ?? code)}, ${loads.join()} }`;
  };
  return {
    name: 'languages',
    // Validate before the build empties its output folder, so that a broken file leaves the previous build in place.
    configResolved({ logger }) {
      for (const warning of listLanguages().warnings) logger.warn(warning);
      try {
        for (const code of CODES) readLanguage(code);
      } catch (error) {
        // Replace the stack trace, which Vite prints and which is of no use to a translator.
        const { message } = error as Error;
        throw Object.assign(new Error(message), { stack: message });
      }
    },
    // Tells the development server which modules a saved, new or deleted language file affects.
    hotUpdate({ file }) {
      if (!file.startsWith(normalizePath(FOLDER)) || !file.endsWith('.json')) return undefined;
      const modules = [...this.environment.moduleGraph.idToModuleMap.values()];
      return modules.filter(({ id }) => id?.startsWith('\0virtual:languages'));
    },
    resolveId: (id) => (id.startsWith('virtual:languages') ? `\0${id}` : undefined),
    load(id) {
      if (id === '\0virtual:languages') return `export default [${listLanguages().codes.map(entryOf).join()}]`;
      const [, part, code] = /virtual:languages\/(\w+)-([\w-]+)$/.exec(id) ?? [];
      return code && `export default ${JSON.stringify(textsOf(readLanguage(code), parts[part!]!))}`;
    },
  };
}
