import { Fragment, h } from 'preact';

/** @typedef {import('preact').JSX.IntrinsicElements} Attributes */

/**
 * A function that creates an element from its classes or attributes, and its children. Unlike a template, such a call
 * is type-checked and needs no build. Strings among the children always become text.
 * @template {keyof Attributes} Name
 * @param {Name} name
 * @returns {(attributes: string | Attributes[Name], ...children: Children[]) => import('preact').JSX.Element}
 */
function element(name) {
  return (attributes, ...children) => {
    /** @type {object} */
    const props = typeof attributes === 'string' ? { class: attributes || undefined } : attributes;
    return h(name, props, ...children);
  };
}

/** @param {Children[]} children */
export function fragment(...children) {
  return h(Fragment, null, ...children);
}

export const a = element('a');
export const bdi = element('bdi');
export const button = element('button');
export const code = element('code');
export const dd = element('dd');
export const dialog = element('dialog');
export const div = element('div');
export const dl = element('dl');
export const dt = element('dt');
export const form = element('form');
export const h1 = element('h1');
export const h2 = element('h2');
export const h3 = element('h3');
export const header = element('header');
export const img = element('img');
export const input = element('input');
export const label = element('label');
export const li = element('li');
export const main = element('main');
export const mark = element('mark');
export const nav = element('nav');
export const option = element('option');
export const p = element('p');
export const section = element('section');
export const select = element('select');
export const span = element('span');
export const strong = element('strong');
export const table = element('table');
export const tbody = element('tbody');
export const td = element('td');
export const textarea = element('textarea');
export const th = element('th');
export const thead = element('thead');
export const tr = element('tr');
export const ul = element('ul');
