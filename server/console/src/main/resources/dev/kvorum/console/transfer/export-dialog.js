import { h } from 'preact';
import { useState } from 'preact/hooks';
import { FormDialog } from '../components/dialog.js';
import { download } from '../components/download.js';
import { code, p } from '../components/elements.js';
import { checkbox } from '../components/form.js';
import { whenLoaded } from '../components/states.js';
import { shellWord } from '../data/bytes.js';
import { formatKeyCount } from '../data/format.js';
import { tooManyKeys } from '../history/commands.js';
import { rich, t } from '../language/language.js';
import { formatExport } from './export-format.js';
import { useSource } from './source.js';

/** @import { Source } from './source.js' */

const MAX_KEYS = 200_000;

/** @param {Source} source */
export function ExportDialog(source) {
  const query = useSource(source, MAX_KEYS);
  const [withLeased, setWithLeased] = useState(false);
  const all = query.data ?? [];
  const entries = withLeased ? all : all.filter(([, { lease }]) => !lease);
  const leased = all.filter(([, { lease }]) => lease).length;
  const name = `${source.prefix.replace(/^\/|\/$/g, '') || 'keys'}.json`;
  return h(
    FormDialog,
    {
      title: t('Export'),
      action: t('Export {0}', formatKeyCount(entries.length)),
      disabled: entries.length === 0,
      onSubmit: () => download(name, formatExport(entries.map(([key, { value }]) => [key, value]))),
    },
    whenLoaded(query, (loaded) =>
      loaded
        ? p('', rich('The file has the format of {0}, without history and leases.', code('', 'etcdctl export')))
        : tooManyKeys(`etcdctl export -- ${shellWord(source.prefix)}`),
    ),
    leased > 0 &&
      checkbox(
        t('Include {0} with a lease. An import makes them permanent.', formatKeyCount(leased)),
        withLeased,
        setWithLeased,
      ),
  );
}
