import { rich, t } from '../language/language.js';
import { refreshAll } from '../state/query.js';
import { textButton } from './controls.js';
import { div, fragment, p, span, strong } from './elements.js';
import { icon } from './icon.js';

/** @import { IconName } from './icon.js' */

/**
 * @param {IconName} name
 * @param {string} title
 * @param {Children} text
 * @param {Children[]} actions
 */
export function emptyState(name, title, text, ...actions) {
  return div('empty', span('empty-icon', icon(name)), strong('', title), p('muted', text), ...actions);
}

/**
 * @param {Tone} tone
 * @param {Children[]} content
 */
export function notice(tone, ...content) {
  const isProblem = tone === 'critical' || tone === 'warning';
  return div(
    { class: `notice ${tone}`, role: isProblem ? 'alert' : 'status' },
    icon(isProblem ? 'alert' : 'info'),
    div('', ...content),
  );
}

export function skeleton() {
  return div(
    { class: 'skeleton', role: 'status', 'aria-busy': true, 'aria-label': t('Loading') },
    div(''),
    div(''),
    div(''),
  );
}

/**
 * Shows a query as loading, as failed, or with its data. After a failed refresh, the last data stays.
 * @template T
 * @param {Query<T>} query
 * @param {(data: T) => Children} show
 */
export function whenLoaded({ data, error }, show) {
  if (data !== undefined) {
    return fragment(error && notice('warning', rich('This may be out of date. {0}', error.message)), show(data));
  }
  return error
    ? div(
        { role: 'alert' },
        emptyState('alert', t('Could not load this'), error.message, textButton(t('Try again'), refreshAll)),
      )
    : skeleton();
}
