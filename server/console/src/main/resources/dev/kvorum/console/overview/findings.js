import { commandLine } from '../components/clipboard.js';
import { code, div, h2, li, p, span, strong, ul } from '../components/elements.js';
import { icon } from '../components/icon.js';
import { badge, card } from '../components/layout.js';

/** @param {Api.Finding} finding */
function findingItem({ severity, message, advice, command }) {
  return li(
    'finding',
    severity === 'CRITICAL' ? badge('critical', 'Critical') : badge('warning', 'Warning'),
    div('', strong('', message), p('muted', advice), command && commandLine(command)),
  );
}

/** @param {Api.Report} report */
export function findingsCard({ findings = [], unchecked = [] }) {
  const notes = unchecked.length > 0 && p('card-note', 'Not checked: ', unchecked.join(' '));
  if (findings.length === 0) {
    return div(
      'card',
      div(
        'card-body row all-clear',
        icon('check'),
        h2('', 'No findings'),
        span('muted', 'The checks of ', code('', 'etcdctl doctor'), ' have found no problem.'),
      ),
      notes,
    );
  }
  return card({ title: 'Findings', aside: code('', 'etcdctl doctor') }, ul('', findings.map(findingItem)), notes);
}
