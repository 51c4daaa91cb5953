/** Keeps at most two runs ticked: a third replaces the one that was ticked first. */
export function chooseTwo(): void {
  const ticked: HTMLInputElement[] = [];
  document.addEventListener('change', ({ target }) => {
    if (!(target instanceof HTMLInputElement) || target.name !== 'run') return;
    const index = ticked.indexOf(target);
    if (index >= 0) ticked.splice(index, 1);
    if (target.checked) ticked.push(target);
    // A new search may have removed ticked runs from the page.
    const here = ticked.filter((box) => box.isConnected && box.checked);
    for (const box of here.slice(0, -2)) box.checked = false;
    ticked.splice(0, ticked.length, ...here.slice(-2));
  });
}
