/** Made by language-files.ts. */
declare module 'virtual:languages' {
  type Load = () => Promise<{ default: Record<string, string> }>;
  const languages: readonly { code: string; name: string; first: Load; later: Load }[];
  export default languages;
}
