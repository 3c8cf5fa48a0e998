import {html} from '../parts/html.js';
import {ask, askPage} from './api.js';
import {commandButton} from './command.js';
import {localTime} from './format.js';
import {cardView} from './layout.js';
import {askRarely, loadPage, pageData} from './page-data.js';
import {t} from './texts/upgrade.js';

/** @typedef {import('./command.js').Command} Command */

/** @type {Command} */
const FINALIZE = {
  title: t('finalize'),
  button: t('finalize'),
  text: t('finalizeText'),
  isDanger: true,
  line: () => 'staffetta upgrade finalize',
  run: async () => t.or((await askPage('POST /v1/upgrade/finalize', 30_000)).body.state),
};

/** @type {Command} */
const HOLD = {title: t('hold'), button: t('hold'), text: t('held'), line: () => 'staffetta upgrade hold', run: () => ask('POST /v1/upgrade/hold')};

/** @type {Command} */
const RESUME = {title: t('resume'), button: t('resume'), text: t('afterAWeek'), line: () => 'staffetta upgrade resume', run: () => ask('POST /v1/upgrade/resume')};

/** Does not wait, so that the page of nodes works without a quorum. */
export async function loadUpgrade() {
  loadPage({upgrade: askRarely('GET /v1/upgrade', 5000).catch(() => null)});
}

/** What an upgrade waits for, and what waits for it; nothing once it is finalized. */
export function upgradeView() {
  const upgrade = pageData().upgrade;
  if (!upgrade || upgrade.state === 'finalized') {
    return '';
  }
  const isPending = upgrade.state === 'pending';
  const actions = isPending ? [commandButton(upgrade.held ? RESUME : HOLD), commandButton(FINALIZE)] : '';
  return cardView({name: 'upgrade', title: t.or(upgrade.state), text: isPending ? `${t('mayRollBack')} ${schedule(upgrade)}` : t('finalizingText'), actions},
    nodeList('oldNodes', upgrade.oldNodes),
    nodeList('downNodes', upgrade.downNodes),
    html`<p>${t('waiting')}</p><ul>${upgrade.waitingFeatures.map(({name, description}) => html`<li><bdi>${t.or(`feature.${name}`, description)}</bdi></li>`)}</ul>`);
}

const schedule = (/** @type {Api.UpgradeStatus} */ {held, finalizesAt}) => (held ? t('held') : finalizesAt ? t('finalizesAt', localTime(finalizesAt)) : t('afterAWeek'));

const nodeList = (/** @type {'oldNodes' | 'downNodes'} */ label, /** @type {string[]} */ nodes) => (nodes.length ? html`<p>${t(label, nodes.join(', '))}</p>` : '');
