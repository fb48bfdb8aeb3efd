// Shows the sections of the view that the address names, so that links, bookmarks and the back button work.
const links = [...document.querySelectorAll('nav a')];

function showView() {
  const current = links.find(link => link.hash === location.hash) ?? links[0], view = current.hash.slice('#/'.length);
  for (const link of links) link.ariaCurrent = link === current ? 'page' : null;
  for (const part of document.querySelectorAll('[data-views]')) part.classList.toggle('is-elsewhere', !part.dataset.views.split(' ').includes(view));
}

export function startNavigation() {
  addEventListener('hashchange', () => { showView(); scrollTo(0, 0); });
  showView();
}
