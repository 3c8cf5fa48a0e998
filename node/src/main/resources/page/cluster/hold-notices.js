// Names the held senders on pages other than Deliverability, where they are reviewed.
import {html} from '../parts/html.js';
import {domainOf} from './account-views.js';
import {href} from './layout.js';
import {askRarely, loadPage, pageData} from './page-data.js';
import {withQuery} from './paging.js';
import {t} from './texts/queue.js';

const MAX_NAMED = 5;

/** No page waits for this, or fails with it: the holds are in a partition that may be down. */
export function loadHolds(domain = '') {
  loadPage({heldSenders: askRarely(withQuery('GET /v1/holds', {domain})).then(({holds}) => holds.filter(({status}) => status === 'held'))}).catch(() => null);
}

const noticeView = (/** @type {string} */ sender, reason = '') => html`<p class="hold-notice"><span class="wrong">${t('senderHeld', sender)}</span>
  <bdi>${reason}</bdi> <a href=${href('deliverability', domainOf(sender))}>${t('reviewHold')}</a></p>`;

/** The hold of a sender, or else of its domain. */
export function holdOfView(/** @type {string} */ sender) {
  const [hold] = [sender, domainOf(sender)].flatMap((name) => pageData().heldSenders?.filter((each) => each.sender === name) ?? []);
  return noticeView(hold?.sender ?? sender, hold?.reason);
}

export function holdsView() {
  const holds = pageData().heldSenders ?? [];
  return [
    holds.slice(0, MAX_NAMED).map(({sender, reason}) => noticeView(sender, reason)),
    holds.length > MAX_NAMED ? html`<p><a href=${href('deliverability')}>${t('moreHolds')}</a></p>` : '',
  ];
}
