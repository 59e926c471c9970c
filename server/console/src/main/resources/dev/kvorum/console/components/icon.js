import { h } from 'preact';

const RING = 'M8 1.75a6.25 6.25 0 1 0 0 12.5a6.25 6.25 0 0 0 0-12.5';

/** Strokes on a grid of 16 by 16. */
const PATHS = {
  overview: 'M3.2 13a6.25 6.25 0 1 1 9.6 0zM8 9.5l2.5-3',
  key: 'M5 8a3 3 0 1 0 0 6a3 3 0 0 0 0-6M7.2 8.8 13.5 2.5M11.5 4.5l2 2',
  space: 'M2 2.5h12v11H2zM8.5 2.5v11M8.5 8.5H14',
  activity: 'M1.5 8H4l2-5 4 10 2-5h2.5',
  service: 'M6 2h4v4H6zM1.5 10h4v4h-4zM10.5 10h4v4h-4zM8 6v2M3.5 10V8h9v2',
  lock: 'M3 7h10v7H3zM5.25 7V4.75a2.75 2.75 0 0 1 5.5 0V7',
  user: 'M8 2a2.75 2.75 0 1 0 0 5.5A2.75 2.75 0 0 0 8 2M2.5 14c.5-5.5 10.5-5.5 11 0',
  backup: 'M2 2.5h12v3H2zM3 5.5v8h10v-8M6.5 8.5h3',
  folder: 'M2 3h4l1.5 2H14v8H2z',
  file: 'M3.5 2H9l3.5 3.5V14h-9zM9 2v3.5h3.5',
  right: 'm6.5 4.5 3.5 3.5-3.5 3.5',
  down: 'M4.5 6.5 8 10l3.5-3.5',
  up: 'M4.5 10 8 6.5l3.5 3.5',
  search: 'M7 2.5a4.5 4.5 0 1 0 0 9a4.5 4.5 0 0 0 0-9M10.5 10.5 14 14',
  plus: 'M8 3v10M3 8h10',
  close: 'm4.5 4.5 7 7m0-7-7 7',
  edit: 'm11 2 3 3-8.5 8.5L2 14l.5-3.5z',
  trash: 'M2.5 4.5h11M6 4.5V2h4v2.5M4 4.5l.5 9.5h7l.5-9.5',
  copy: 'M5.5 5.5H14V14H5.5zM10.5 3V2H2v8.5h1',
  download: 'M8 2v8M4.5 7 8 10.5 11.5 7M2.5 13.5h11',
  undo: 'M5.5 2.5 2.5 5.5l3 3M2.5 5.5h7a4 4 0 0 1 0 8H6',
  leave: 'M6 2.5H2.5v11H6M6.5 8H14M11 5l3 3-3 3',
  theme: `${RING}v12.5M8 6l3.2-3.2M8 10l5.3-5.3M8 14l6-6`,
  clock: `${RING}M8 4.5V8l2.5 1.5`,
  check: `${RING}M5.5 8.2l1.8 1.8 3.2-3.7`,
  info: `${RING}M8 7.5V11M8 5v.1`,
  alert: 'M8 2l6.5 11.5h-13zM8 6.5V9M8 11.3v.1',
};

/** @typedef {keyof typeof PATHS} IconName */

/** @param {IconName} name */
export function icon(name) {
  return h('svg', { class: 'icon', viewBox: '0 0 16 16', 'aria-hidden': true }, h('path', { d: PATHS[name] }));
}
