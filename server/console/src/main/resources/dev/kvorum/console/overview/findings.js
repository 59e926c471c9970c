import { commandLine } from '../components/clipboard.js';
import { code, div, h2, li, p, span, strong, ul } from '../components/elements.js';
import { icon } from '../components/icon.js';
import { badge, card } from '../components/layout.js';
import { rich, t } from '../language/language.js';

/** @param {Api.Finding} finding */
function findingItem({ severity, message, advice, command }) {
  return li(
    'finding',
    severity === 'CRITICAL' ? badge('critical', t('Critical')) : badge('warning', t('Warning')),
    div('', strong('', message), p('muted', advice), command && commandLine(command)),
  );
}

/** @param {Api.Report} report */
export function findingsCard({ findings = [], unchecked = [] }) {
  const notes = unchecked.length > 0 && p('card-note', rich('Not checked: {0}', unchecked.join(' ')));
  if (findings.length === 0) {
    return div(
      'card',
      div(
        'card-body row all-clear',
        icon('check'),
        h2('', t('No findings')),
        span('muted', rich('The checks of {0} have found no problem.', code('', 'etcdctl doctor'))),
      ),
      notes,
    );
  }
  return card({ title: t('Findings'), aside: code('', 'etcdctl doctor') }, ul('', findings.map(findingItem)), notes);
}
