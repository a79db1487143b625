// Site search. Each row of INDEX holds a title, a description, a URL and the words of the body.
const field = document.querySelector("input[type=search]");
const found = document.getElementById("found");
const root = document.body.dataset.root;

function rank([title, about, , body], words) {
  const name = title.toLowerCase();
  const last = name.split(".").pop();
  let points = 0;
  for (const word of words) {
    if (last === word || name === word) points += 8;
    else if (last.startsWith(word)) points += 5;
    else if (name.includes(word)) points += 4;
    else if (about.toLowerCase().includes(word)) points += 2;
    else if (body.includes(word)) points += 1;
    else return 0;
  }
  if (words.length > 1 && name.includes(words.join(" "))) points += 16;
  return points - name.length / 1000;
}

function show() {
  const words = field.value.toLowerCase().split(/[\s-]+/).filter(Boolean);
  const rows = words.length
    ? INDEX.map((row) => [rank(row, words), row]).filter(([points]) => points > 0)
        .sort(([a], [b]) => b - a).slice(0, 12)
    : [];
  found.replaceChildren(...rows.map(([, [title, about, address]]) => {
    const link = document.createElement("a");
    link.href = root + address;
    const name = document.createElement("strong");
    name.textContent = title;
    link.append(name, " ", about.replaceAll("`", ""));
    const item = document.createElement("li");
    item.append(link);
    return item;
  }));
  if (words.length && !rows.length) found.textContent = "No results.";
  found.hidden = !words.length;
}

field.addEventListener("input", show);
document.addEventListener("keydown", (event) => {
  if (event.key === "/" && document.activeElement !== field) {
    event.preventDefault();
    field.focus();
  } else if (event.key === "Escape") {
    field.value = "";
    show();
  } else if (event.key === "Enter" && document.activeElement === field) {
    found.querySelector("a")?.click();
  } else if (event.key === "ArrowDown" || event.key === "ArrowUp") {
    const links = [field, ...found.querySelectorAll("a")];
    const at = links.indexOf(document.activeElement);
    if (at < 0 || found.hidden) return;
    event.preventDefault();
    links[(at + (event.key === "ArrowDown" ? 1 : links.length - 1)) % links.length].focus();
  }
});
