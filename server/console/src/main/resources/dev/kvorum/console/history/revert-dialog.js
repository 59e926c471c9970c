import { h } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../client/gateway.js';
import { textButton } from '../components/controls.js';
import { FormDialog, openDialog } from '../components/dialog.js';
import { p } from '../components/elements.js';
import { checkbox } from '../components/form.js';
import { prefixText } from '../components/names.js';
import { notice, whenLoaded } from '../components/states.js';
import { revisionTime } from '../components/time.js';
import { amount, formatKeyCount } from '../data/format.js';
import { singleKey } from '../data/ranges.js';
import { rich, t } from '../language/language.js';
import { useAccess } from '../state/access.js';
import { useQuery } from '../state/query.js';
import { BackupCommand, revertCommand, tooManyKeys } from './commands.js';
import { PlanView, carryOut } from './plan-view.js';
import { planRevert } from './revert-plan.js';

/** @import { Plan, Revert } from './revert-plan.js' */

/**
 * Shows a plan, and then writes exactly that plan.
 * @param {Revert & { title: string, subject: Children, children?: Children }} props
 */
export function RevertDialog({ title, subject, children, ...revert }) {
  const { canEdit } = useAccess();
  const [dropsLostLeases, setDropsLostLeases] = useState(false);
  /** @type {Query<Plan | null>} */
  const query = useQuery(
    (signal) => planRevert({ ...revert, dropsLostLeases }, (key) => canEdit(singleKey(key)), signal),
    [dropsLostLeases],
  );
  const plan = query.data;
  const count = plan?.writes.length ?? 0;

  /** @param {Plan | null} loaded */
  function content(loaded) {
    if (!loaded) {
      return tooManyKeys(revertCommand(revert));
    }
    return loaded.writes.length + loaded.skips.length === 0
      ? notice('neutral', t('There is nothing to undo. The keys already have these values.'))
      : h(PlanView, { plan: loaded });
  }

  return h(
    FormDialog,
    {
      title,
      action: count ? t('Revert {0}', formatKeyCount(count)) : t('Revert'),
      disabled: count === 0,
      onSubmit: () => plan && carryOut(plan),
    },
    p('', subject, ' ', revert.prefix && t('Keys outside this prefix stay as they are.')),
    children,
    /has been compacted/.test(String(query.error?.cause))
      ? h(BackupCommand, { command: (flags) => revertCommand(revert, flags) })
      : whenLoaded(query, content),
    plan?.hasLaterWrites && p('muted', t('To undo the later writes too, use “Undo all from here”.')),
    (dropsLostLeases || plan?.hasLostLeases) &&
      checkbox(t('Restore keys whose lease is gone, so that they never expire'), dropsLostLeases, setDropsLostLeases),
  );
}

/**
 * Warns if the revision has also changed other keys. Undoing only one half of a move would delete the only copy.
 * @param {{ changes: Api.RevisionChanges }} props
 */
function OtherKeys({ changes }) {
  const revision = BigInt(changes.revision);
  const request = {
    prefix: '',
    after_revision: String(revision - 1n),
    before_revision: String(revision + 1n),
    limit: 1,
  };
  const whole = useQuery(() => call('inspect/changes', request), []).data?.revisions?.[0];
  const others = whole ? changedKeys(whole) - changedKeys(changes) : 0;
  return (
    whole &&
    others > 0 &&
    notice(
      'warning',
      p('', t('This revision has also changed {0} outside the prefix, as a move does.', formatKeyCount(others))),
      textButton(t('Undo the whole revision'), () => confirmUndo('', whole, false)),
    )
  );
}

/** @param {Api.RevisionChanges} changes */
export function changedKeys({ created, updated, deleted }) {
  return amount(created) + amount(updated) + amount(deleted);
}

/**
 * @param {Bytes} prefix
 * @param {Api.RevisionChanges} changes
 * @param {boolean} includesLater whether all later changes are undone too
 */
export function confirmUndo(prefix, changes, includesLater) {
  const { revision, time } = changes;
  const values = [prefixText(prefix), revision, revisionTime(time)];
  const props = {
    key: prefix,
    prefix,
    to: String(BigInt(revision) - 1n),
    through: includesLater ? undefined : revision,
    title: includesLater ? t('Undo this change and all later ones?') : t('Undo this change?'),
    subject: includesLater
      ? rich('{0} goes back to the moment before revision {1} ({2}).', ...values)
      : rich('This undoes revision {1} ({2}) in {0}, and keeps later writes.', ...values),
  };
  openDialog(h(RevertDialog, props, prefix && h(OtherKeys, { changes })));
}
