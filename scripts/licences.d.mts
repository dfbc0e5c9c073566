export function licences(modules: readonly string[]): string;
