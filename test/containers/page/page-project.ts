import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { onTestFinished } from 'vitest';
import { openBrowser, visit } from '../../web/browser.js';
import { ComposeProject, NODES } from '../compose-project.js';

/**
 * Starts the nodes and their lab.
 * @param stalePort the port that the variables give node 2, while an overlay publishes it on its usual one.
 */
export async function startWithLab(suffix: string, stalePort?: number): Promise<ComposeProject> {
  const project = await ComposeProject.create(suffix);
  for (const node of NODES) project.variables[`${node.toUpperCase()}_PORT`] = new URL(project.url(node)).port;
  if (stalePort !== undefined) {
    const ports = `['${new URL(project.url('node2')).host}:8091']`;
    writeFileSync(join(project.directory, 'moved.yml'), `services:\n  node2:\n    ports: !override ${ports}\n`);
    project.variables['COMPOSE_FILE'] += ':moved.yml';
    project.variables['NODE2_PORT'] = String(stalePort);
  }
  await project.run(`docker compose up -d --wait ${NODES.join(' ')} lab`);
  return project;
}

/** Call this after the containers have started, because Chromium drops its connections when an interface appears. */
export async function browserForTest(): Promise<Browser> {
  const browser = await openBrowser();
  onTestFinished(() => browser.close());
  return browser;
}

export async function openPage(browser: Browser, url: string, path = '', locale = 'en'): Promise<Page> {
  return (await visit(browser, { url }, { path, locale, reducedMotion: 'reduce' })).page;
}
