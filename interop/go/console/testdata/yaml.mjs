// Runs the console's own modules, as the member at the first argument serves them.
// The input is a JSON array of values in base64. The output has the YAML of each, or null.
import { readFileSync } from 'node:fs';
import { SourceTextModule } from 'node:vm';

const root = process.argv[2];
const modules = new Map();

async function read(url) {
  const response = await fetch(url);
  if (!response.ok) {
    throw new Error(`${url}: ${response.status}`);
  }
  return response.text();
}

function load(url) {
  if (!modules.has(url.href)) {
    modules.set(url.href, read(url).then((source) => new SourceTextModule(source, { identifier: url.href })));
  }
  return modules.get(url.href);
}

const { imports } = JSON.parse(/<script type="importmap">(.*?)<\/script>/s.exec(await read(root))[1]);
const entry = await load(new URL('kubernetes/yaml.js', root));
await entry.link((name, from) => load(name in imports ? new URL(imports[name], root) : new URL(name, from.identifier)));
await entry.evaluate();

const toYaml = (value) => entry.namespace.toYaml([atob(value)], { hidesData: false, showsManagedFields: true })?.[0];
console.log(JSON.stringify(JSON.parse(readFileSync(0, 'utf8')).map(toYaml)));
