import { escapeKey, parseKey } from '../data/bytes.js';
import { formatId } from '../data/format.js';
import { t } from '../language/language.js';
import { memberName, membersByName } from '../state/cluster.js';
import { navigate, route, urlWith } from '../state/route.js';
import { a, button, input, nav, option, select } from './elements.js';
import { icon } from './icon.js';

/** @import { IconName } from './icon.js' */

/**
 * @param {string} text
 * @param {() => void} onClick
 * @param {{ icon?: IconName, kind?: 'primary' | 'danger' | 'quiet', disabled?: boolean }} options
 */
export function textButton(text, onClick, options = {}) {
  return button(
    { type: 'button', class: `button ${options.kind ?? ''}`, disabled: options.disabled, onClick },
    options.icon && icon(options.icon),
    text,
  );
}

/**
 * @param {IconName} name
 * @param {string} title
 * @param {() => void} onClick
 */
export function iconButton(name, title, onClick) {
  return button({ type: 'button', class: 'button quiet square', title, 'aria-label': title, onClick }, icon(name));
}

/**
 * The value of a parameter of the address, or the first choice if the value is none of the choices.
 * @param {string} param
 * @param {Record<string, string>} choices
 */
export function chosen(param, choices) {
  const values = Object.keys(choices);
  return values.find((value) => value === route.value.params[param]) ?? values[0] ?? '';
}

/**
 * Links that set one parameter of the address.
 * @param {'tabs' | 'segments'} look
 * @param {string} title
 * @param {string} param
 * @param {Record<string, string>} choices the label of each value
 */
export function choiceLinks(look, title, param, choices, current = chosen(param, choices)) {
  return nav(
    { class: look, 'aria-label': title },
    Object.entries(choices).map(([value, text]) =>
      a({ href: urlWith({ [param]: value }), 'aria-current': value === current }, text),
    ),
  );
}

/**
 * Sets the parameter `member`.
 * @param {Api.Report | undefined} report
 */
export function memberSelect(report) {
  return select(
    {
      'aria-label': t('Member'),
      value: route.value.params.member ?? '',
      onChange: (event) => navigate(urlWith({ member: event.currentTarget.value })),
    },
    option({ value: '' }, t('All members')),
    membersByName(report).map(({ id }) => option({ value: formatId(id) }, memberName(report, id))),
  );
}

/** Sets the parameter `prefix`. */
export function prefixFilter() {
  const text = escapeKey(route.value.params.prefix ?? '');
  return input({
    'aria-label': t('Filter by prefix'),
    placeholder: t('Filter by prefix'),
    defaultValue: text,
    onChange: (event) => navigate(urlWith({ prefix: parseKey(event.currentTarget.value) })),
  });
}
