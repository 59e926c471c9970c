import { call } from '../client/gateway.js';
import { commandLine } from '../components/clipboard.js';
import { code, div, dl, fragment, p, strong } from '../components/elements.js';
import { card, pageHeader, stat, statusDot } from '../components/layout.js';
import { emptyState, notice, whenLoaded } from '../components/states.js';
import { dataTable } from '../components/table.js';
import { encodeUtf8, shellWord } from '../data/bytes.js';
import { amount, formatBytes, formatDate, formatSeconds, plural } from '../data/format.js';
import { t } from '../language/language.js';
import { useQuery } from '../state/query.js';

export function BackupsPage() {
  const query = useQuery(() => call('inspect/backups', {}), [], 15_000);
  return fragment(
    pageHeader(t('Backups'), t('The continuous backup, and the moments that it can restore.')),
    whenLoaded(query, (backups) => (backups.url ? backupDetails(backups) : backupSetup())),
  );
}

function backupSetup() {
  return div(
    'card',
    emptyState(
      'backup',
      t('This member keeps no backup'),
      t('Start all members with this flag for a backup that can restore any revision.'),
      commandLine('--backup-url s3://BUCKET/PREFIX'),
      p('muted', t('Or save a single snapshot:')),
      commandLine('etcdctl snapshot save backup.db'),
    ),
  );
}

/** @param {Api.Backups} backups */
function backupDetails({
  url = '',
  is_encrypted: isEncrypted,
  lag_nanos: lag,
  stored_bytes: stored,
  spans = [],
  snapshots = [],
  error,
}) {
  const source = `${shellWord(encodeUtf8(url))}${isEncrypted ? ' --key-file KEY_FILE' : ''}`;
  const newest = spans[0];
  return fragment(
    error && notice('critical', strong('', t('The backup store could not be listed.'), ' '), error),
    dl(
      'stats',
      stat(t('Lag'), formatSeconds(amount(lag) / 1e9), t('Since it last had all writes')),
      stat(t('Latest revision'), newest?.last_revision ?? '–', newest && formatDate(newest.last_millis)),
      stat(
        t('Stored'),
        error ? '–' : formatBytes(stored),
        !error && t('{0} and the log', plural(snapshots.length, '{0} snapshot', '{0} snapshots')),
      ),
      stat(
        t('Encryption'),
        isEncrypted ? statusDot('good', t('On')) : statusDot('neutral', t('Off')),
        t('Set by --backup-key-file'),
      ),
    ),
    !error &&
      card(
        { title: t('Restorable periods'), aside: code('clip', url) },
        newest
          ? dataTable(spans, [
              { title: t('From'), cell: (period) => formatDate(period.first_millis) },
              { title: t('To'), kind: 'wide', cell: (period) => formatDate(period.last_millis) },
              {
                title: t('Revisions'),
                kind: 'number',
                cell: (period) => `${period.first_revision ?? '0'} – ${period.last_revision ?? '0'}`,
              },
            ])
          : emptyState('clock', t('Nothing to restore yet'), t('The leader has not finished its first snapshot.')),
        spans.length > 1 && p('card-note', t('The moments between these periods cannot be restored.')),
      ),
    card(
      { title: t('Commands') },
      div(
        'card-body stack',
        div('', t('Check every object of the backup'), commandLine(`etcdutl backup verify ${source}`)),
        div(
          '',
          t('Save the latest moment as a snapshot file'),
          commandLine(`etcdutl backup export ${source} backup.db`),
        ),
      ),
    ),
    snapshots.length > 0 &&
      card(
        { title: t('Snapshots') },
        dataTable(snapshots, [
          { title: t('Taken'), kind: 'wide', cell: (snapshot) => formatDate(snapshot.time_millis) },
          { title: t('Revision'), kind: 'number', cell: (snapshot) => snapshot.revision },
          { title: t('Size'), kind: 'number', cell: (snapshot) => formatBytes(snapshot.bytes) },
        ]),
      ),
  );
}
