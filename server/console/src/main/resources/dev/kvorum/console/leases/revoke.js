import { h } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../client/gateway.js';
import { textButton } from '../components/controls.js';
import { FormDialog, openDialog } from '../components/dialog.js';
import { code, li, p, ul } from '../components/elements.js';
import { keyText } from '../components/names.js';
import { fromBase64 } from '../data/bytes.js';
import { amount, formatCount, formatId, formatKeyCount } from '../data/format.js';
import { singleKey } from '../data/ranges.js';
import { rich, t } from '../language/language.js';
import { useAccess } from '../state/access.js';
import { navigate, pageUrl, route } from '../state/route.js';

const SHOWN_KEYS = 5;

/** @param {{ lease: Api.Lease }} props */
export function RevokeButton({ lease }) {
  const { canEdit } = useAccess();
  const isAllowed = (lease.keys ?? []).every((key) => canEdit(singleKey(fromBase64(key))));
  return isAllowed && textButton(t('Revoke'), () => openDialog(h(RevokeDialog, { seen: lease })));
}

/** @param {{ seen: Api.Lease }} props */
function RevokeDialog({ seen }) {
  const [lease, setLease] = useState(seen);
  const keys = (lease.keys ?? []).slice(0, SHOWN_KEYS);
  const count = amount(lease.key_count);

  // etcd has no conditional revocation, so the keys are counted again just before it.
  async function onSubmit() {
    const latest = (await call('inspect/leases', { id: lease.id, limit: SHOWN_KEYS })).leases?.[0];
    if (latest && amount(latest.key_count) > count) {
      setLease(latest);
      throw new Error(t('The lease has more keys now, so it was not revoked. Check the new count.'));
    }
    await call('lease/revoke', { ID: lease.id });
    await leaveFor(pageUrl('leases'));
  }

  return h(
    FormDialog,
    {
      title: t('Revoke the lease and delete {0}?', formatKeyCount(count)),
      action: t('Revoke'),
      destroys: true,
      done: t('Revoked the lease'),
      onSubmit,
    },
    p('', rich('The client of lease {0} loses its keys and its locks.', code('', formatId(lease.id)))),
    keys.length > 0 &&
      ul(
        'callout',
        keys.map((key) => li('clip', keyText(fromBase64(key)))),
        count > keys.length && li('muted', t('and {0} more', formatCount(count - keys.length))),
      ),
  );
}

/**
 * Waits for the other page, so that the revoked lease is not loaded again.
 * @param {string} url
 */
async function leaveFor(url) {
  if (location.hash !== url) {
    navigate(url);
    await new Promise((resolve) => route.addEventListener('change', resolve, { once: true }));
  }
}
