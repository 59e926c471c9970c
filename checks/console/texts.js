// Fails unless the console in the directory of the first argument has each of its texts in Chinese.
import { parse } from 'espree';
import { readFileSync, readdirSync } from 'node:fs';
import { resolve } from 'node:path';

const root = resolve(process.argv[2]);
const { CHINESE } = await import(`${root}/language/zh.js`);

/** The argument of each translating function that is looked up. */
const MESSAGE_ARGUMENT = { t: 0, rich: 0, plural: 2 };

/** Code whose strings the user does not see as English text. */
const SKIPPED_FILES = /^(language\/|kubernetes\/|data\/(protobuf|kubernetes)\.js)/;
const NAMES = /^(Kubernetes|Kvorum|Authorization|Enter)$|^\{0\} · Kvorum$|^Kvorum \{0\}$|^etcd(ctl|utl) /;

/** A capitalized first word, or one of the small words that only sentences have. */
const ENGLISH = /^(\{\d\} )?(A |[A-Z][a-z]+([ .,:?…/]|-[a-z]|$))|(^|[ (])(a|and|at|for|in|is|of|or|the|to) [^-]/;

const problems = [];
const used = new Set();

function visit(node, file) {
  const report = (problem) => problems.push(`${file}:${node.loc.start.line}: ${problem}`);
  let children = Object.values(node).flat();
  const position = node.type === 'CallExpression' ? MESSAGE_ARGUMENT[node.callee.name] : undefined;
  if (typeof position === 'number') {
    const message = node.arguments[position].value;
    if (typeof message === 'string') {
      used.add(message);
      if (!CHINESE[message]) {
        report(`language/zh.js lacks ${JSON.stringify(message)}`);
      }
    } else if (file !== 'data/format.js') {
      report('the message must be a literal');
    }
    children = node.arguments.filter((argument, index) => index > position || argument.type !== 'Literal');
  } else if (node.type === 'Literal' || node.type === 'TemplateLiteral') {
    const text = node.quasis?.map((part) => part.value.cooked).join('{0}') ?? node.value;
    if (typeof text === 'string' && ENGLISH.test(text) && !NAMES.test(text)) {
      report(`${JSON.stringify(text)} is not translated; use t()`);
    }
  } else if (node.type === 'SwitchCase') {
    children = node.consequent;
  } else if (node.type === 'CallExpression' && node.callee.property?.name === 'includes') {
    children = [node.callee];
  }
  children.filter((child) => child?.type).forEach((child) => visit(child, file));
}

for (const file of readdirSync(root, { recursive: true })) {
  if (file.endsWith('.js') && !SKIPPED_FILES.test(file)) {
    const source = readFileSync(`${root}/${file}`, 'utf8');
    visit(parse(source, { ecmaVersion: 'latest', sourceType: 'module', loc: true }), file);
  }
}

const places = (text) => (text.match(/\{\d\}/g) ?? []).sort().join();
for (const [message, translation] of Object.entries(CHINESE)) {
  if (!used.has(message)) {
    problems.push(`language/zh.js: nothing uses ${JSON.stringify(message)}`);
  } else if (places(message) !== places(translation)) {
    problems.push(`language/zh.js: the translation of ${JSON.stringify(message)} has other placeholders`);
  }
}
problems.forEach((problem) => console.error(problem));
process.exitCode = problems.length > 0 ? 1 : 0;
