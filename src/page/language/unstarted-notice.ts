import { createHash } from 'node:crypto';
import type { Plugin } from 'vite';

const SENTENCES = {
  en: 'This page has not started: it needs JavaScript and an up-to-date browser.',
  de: 'Diese Seite ist nicht gestartet: Sie braucht JavaScript und einen aktuellen Browser.',
  es: 'Esta página no se ha iniciado: necesita JavaScript y un navegador actualizado.',
  fr: 'Cette page n’a pas démarré : il lui faut JavaScript et un navigateur à jour.',
  pt: 'Esta página não foi iniciada: ela precisa de JavaScript e de um navegador atualizado.',
};

/** ES5, so that it runs where the page's modules do not. It has the same preferences as language.tsx. */
const SCRIPT = `(function () {
  var sentences = ${JSON.stringify(SENTENCES)};
  var wanted = [(/[?&]lang=([^&]*)/.exec(location.search) || [])[1]];
  try { wanted.push(localStorage.getItem('language')); } catch (blocked) {}
  var notice = document.querySelector('.unstarted');
  notice.lang = wanted.concat(navigator.languages || navigator.language, 'en')
    .map(function (tag) { return String(tag).toLowerCase().split(/[-_]/)[0]; })
    .filter(function (code) { return sentences.hasOwnProperty(code); })[0];
  notice.textContent = sentences[notice.lang];
})();
`;

/**
 * Vite plugin that adds the sentence for browsers that cannot start the page. The script that translates it is a file,
 * because the content security policy forbids inline scripts.
 * @param pattern the script's file name, which may contain `[hash]`.
 */
export function unstartedNotice(pattern: string): Plugin {
  const fileName = pattern.replace('[hash]', createHash('sha256').update(SCRIPT).digest('hex').slice(0, 8));
  return {
    name: 'unstarted-notice',
    apply: (config) => config.build?.lib === undefined,
    generateBundle() {
      this.emitFile({ type: 'asset', fileName, source: SCRIPT });
    },
    transformIndexHtml: () => [
      { tag: 'p', attrs: { class: 'unstarted' }, children: SENTENCES.en, injectTo: 'body' },
      { tag: 'script', attrs: { async: true, src: `./${fileName}` }, injectTo: 'body' },
    ],
  };
}
