import { h } from 'preact';
import { useState } from 'preact/hooks';
import { commandLine } from '../components/clipboard.js';
import { FormDialog, openDialog } from '../components/dialog.js';
import { fragment, p } from '../components/elements.js';
import { checkbox } from '../components/form.js';
import { prefixText } from '../components/names.js';
import { notice, whenLoaded } from '../components/states.js';
import { revisionTime } from '../components/time.js';
import { plural } from '../data/format.js';
import { singleKey } from '../data/ranges.js';
import { rich, t } from '../language/language.js';
import { useAccess } from '../state/access.js';
import { useQuery } from '../state/query.js';
import { BackupCommand, revertCommand } from './commands.js';
import { PlanView, carryOut } from './plan-view.js';
import { planRevert } from './revert-plan.js';

/** @import { Plan, Revert } from './revert-plan.js' */

/**
 * Shows a plan, and then writes exactly that plan.
 * @param {Revert & { title: string, subject: Children }} props
 */
export function RevertDialog({ title, subject, ...revert }) {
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
      return fragment(
        notice('warning', t('This affects too many keys for the console. Use this command:')),
        commandLine(revertCommand(revert)),
      );
    }
    return loaded.writes.length + loaded.skips.length === 0
      ? notice('neutral', t('There is nothing to undo. The keys already have these values.'))
      : h(PlanView, { plan: loaded });
  }

  return h(
    FormDialog,
    {
      title,
      action: count ? t('Revert {0}', plural(count, '{0} key', '{0} keys')) : t('Revert'),
      disabled: count === 0,
      onSubmit: () => plan && carryOut(plan),
    },
    p('', subject),
    /has been compacted/.test(String(query.error?.cause))
      ? h(BackupCommand, { command: (flags) => revertCommand(revert, flags) })
      : whenLoaded(query, content),
    (dropsLostLeases || plan?.hasLostLeases) &&
      checkbox(t('Restore keys whose lease is gone, so that they never expire'), dropsLostLeases, setDropsLostLeases),
  );
}

/**
 * @param {Bytes} prefix
 * @param {Api.RevisionChanges} changes
 * @param {boolean} includesLater whether all later changes are undone too
 */
export function confirmUndo(prefix, { revision, time }, includesLater) {
  const values = [prefixText(prefix), revision, revisionTime(time)];
  openDialog(
    h(RevertDialog, {
      prefix,
      to: String(BigInt(revision) - 1n),
      through: includesLater ? undefined : revision,
      title: includesLater ? t('Undo this change and all later ones?') : t('Undo this change?'),
      subject: includesLater
        ? rich('{0} goes back to the moment before revision {1} ({2}).', ...values)
        : rich('This undoes revision {1} ({2}) in {0}, and keeps later writes.', ...values),
    }),
  );
}
