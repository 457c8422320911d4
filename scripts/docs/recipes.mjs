// The files of the recipes, which their tests run.
import { basename, extname } from 'node:path';
import { read } from './files.mjs';

export const RECIPES = {
  app: 'examples/app/app.mjs',
  pm2: 'examples/app/ecosystem.config.cjs',
  compose: 'examples/app/compose.yaml',
  image: 'examples/app/Dockerfile',
  kubernetes: 'examples/app/kubernetes.yaml',
};

export function recipe(name) {
  const path = RECIPES[name];
  const language = { '.yaml': 'yaml', '': 'dockerfile' }[extname(path)] ?? 'js';
  const title = `${language === 'js' ? '//' : '#'} ${basename(path)}`;
  return `\`\`\`${language}\n${title}\n${read(path)}\`\`\``;
}
