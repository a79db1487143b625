// Site search. A row of INDEX describes a heading: its title, its URL, the text below it, the titles
// of its page and of its section, and the weight of the section.
//
// Rows with all words of the query precede those that lack one. Rare words count more than common
// ones, as in BM25, and a title counts more than the text. The section's weight multiplies the score.

const STOP_WORDS = new Set(
  "a an and are can do does for from how i in is it my of on or the to what when why with".split(" "),
);
const MAX_RESULTS = 12;
const MAX_OF_ONE_PAGE = 3;
const MAX_WITHOUT_WEIGHT = 3;
const LANGUAGE = "reference/language.html";
const WORD = /[\p{L}\p{N}]+/gu;
// An operator, such as `|>`. It stands alone, since the `?` after the last word of a question is none.
const OPERATOR = /(?<=^|\s)(?:[^\p{L}\p{N}\s]+|\|\d+>)(?=\s|$)/gu;
// The start of a question, with a verb that says nothing about its topic.
const ASKING = /^how (?:to|(?:do|can) (?:i|you)) (write|use|make|create|define|declare|add|do|get|set up)\b/i;

const stems = new Map();

// Removes English suffixes, so that "install", "installing" and "installations" are the same term.
function stem(word) {
  if (!stems.has(word)) {
    stems.set(word, word
      .replace(/(?<=..)ie[sd]$/, "y")
      .replace(/(?<=..[^su])s$/, "")
      .replace(/(?<=.{3})(ing|ed|ion)$|(?<=.{6})ment$/, "")
      .replace(/(?<=.{3})e$|(?<=.{5})or$/, "")
      .replace(/(?<=.{4})at$/, "")
      .replace(/(?<=..)(\p{L})\1$/u, "$1"));
  }
  return stems.get(word);
}

// Returns the terms of a text. A text of only stop words keeps them, because some are keywords.
function terms(text) {
  const words = text.toLowerCase().match(WORD) ?? [];
  const telling = words.filter((word) => !STOP_WORDS.has(word));
  return (telling.length ? telling : words).map(stem);
}

function operators(text) {
  return text.replaceAll("`", " ").match(OPERATOR) ?? [];
}

// Returns the operators that a text mentions as inline code. Its examples merely use them.
function explained(text) {
  return (text.match(/`[^`]+`/g) ?? []).flatMap(operators);
}

let prepared;

// Returns the rows as objects. Their terms are joined with spaces, so that a phrase is a substring.
function rows() {
  const joined = (text, symbols = []) => ` ${[...terms(text), ...symbols].join(" ")} `;
  if (prepared) return prepared;
  prepared = INDEX.map(([title, url, text, page, section, weight]) => ({
    title, url, text, page, section, weight,
    inTitle: joined(title, operators(title)), inPage: joined(page),
    inText: joined(text, explained(text)), inSections: "",
  }));
  // The row of a whole page precedes those of its headings.
  let top;
  for (const row of prepared) {
    if (row.url.includes("#")) top.inSections += joined(row.text);
    else top = row;
  }
  return prepared;
}

// Returns whether the query is the name of a definition, an error or a page of the reference, such
// as `List.map`, `E0014` or "limits".
// A plain word must also have the same case, so that "process" finds the guide before `Process`.
function isNamed(row, query) {
  const name = row.title.replace(/(?<=^[EW]\d+):.*/, "");
  if (/[._\d]/.test(query)) return name.toLowerCase() === query.toLowerCase();
  if (/^reference\/[^#]*$/.test(row.url)) return name.toLowerCase() === query.toLowerCase();
  return name === query && /^(library|project)\/[^#]*$/.test(row.url) && /^[A-Z]/.test(query);
}

// Returns a number from 0 to 1, which is 1/2 if a short text contains the needle `half` times.
function frequency(needle, text, half) {
  const count = text.split(needle).length - 1;
  return count / (count + half + text.length / 2000);
}

// Returns the score of a row, or 0 if it lacks more than `spare` terms.
function score(row, needles, spare) {
  let total = 0;
  let inTitle = 0;
  for (const { needle, rarity } of needles) {
    let points = 2.5 * frequency(needle, row.inText, 1);
    // A page that uses a word throughout is probably about it.
    if (row.inSections) points += 2 * frequency(needle, row.inSections, 10);
    if (row.inTitle.includes(needle)) {
      points += 3;
      inTitle += 1;
    } else if (row.inPage.includes(needle)) points += 1.5;
    if (!points && spare-- <= 0) return 0;
    total += points * rarity;
  }
  const phrase = needles.map(({ needle }) => needle).join("").replaceAll("  ", " ");
  if (needles.length > 1 && row.inTitle.includes(phrase)) total *= 1.8;
  else if (needles.length > 1 && row.inText.includes(phrase)) total *= 1.5;
  // The best title says nothing else, and is that of a whole page.
  const share = Math.min(1, inTitle / row.inTitle.trim().split(" ").length);
  return total * (1 + share * (inTitle / needles.length) * (row.url.includes("#") ? 0.4 : 0.8));
}

// Returns the best rows for a query.
function search(query) {
  query = query.trim();
  const all = rows();
  const having = (needle) => all.filter((row) => row.inTitle.includes(needle) || row.inText.includes(needle)).length;
  const topic = query.replace(ASKING, "").trim() || query;
  const symbols = operators(topic);
  const words = terms(topic).filter((term) => !symbols.length || !STOP_WORDS.has(term));
  const needles = [...words, ...symbols].map((term) => {
    // A long word is also a prefix, and so is one that hardly occurs and may be incomplete.
    const isPrefix = term.length > 5 || having(` ${term} `) * 10 <= having(` ${term}`);
    const needle = isPrefix ? ` ${term}` : ` ${term} `;
    return { needle, rarity: Math.log(1 + all.length / (1 + having(needle))) };
  });
  // Many pages mention an operator, and the language reference defines it.
  const weight = (row) => (symbols.length && row.url.startsWith(LANGUAGE) ? 1.5 : row.weight || 1);
  const ranked = (spare) => all
    .map((row) => [score(row, needles, spare) * weight(row), row])
    .filter(([points]) => points > 0)
    .sort(([a], [b]) => b - a)
    .map(([, row]) => row);
  let matches = ranked(0);
  if (matches.length < MAX_RESULTS) matches = [...matches, ...ranked(1)];

  const seen = new Set();
  const counts = new Map();
  const distinct = [...all.filter((row) => isNamed(row, query)), ...matches].filter((row) => {
    const page = row.url.split("#")[0];
    // Overloads have the same title, and a page adds nothing to one of its headings.
    if (seen.has(page + row.title) || (page === row.url && counts.has(page))) return false;
    seen.add(page + row.title);
    counts.set(page, (counts.get(page) ?? 0) + 1);
    return counts.get(page) <= MAX_OF_ONE_PAGE || query.includes(".");
  });
  return [
    ...distinct.filter((row) => row.weight).slice(0, MAX_RESULTS),
    ...distinct.filter((row) => !row.weight).slice(0, MAX_WITHOUT_WEIGHT),
  ];
}

// Returns the part of a text that has the most terms of the query. Odd items are the matches.
function excerpt(text, query) {
  const wanted = new Set([...terms(query), ...operators(query)]);
  const term = (match) => stem(match[0].toLowerCase());
  const hits = [...text.matchAll(new RegExp(`${WORD.source}|${OPERATOR.source}`, "gu"))]
    .filter((match) => wanted.has(term(match)));
  const from = (start, length) => hits.filter(({ index }) => index >= start && index < start + length);
  const variety = (start) => new Set(from(start, 80).map(term)).size;
  const best = hits.reduce((at, { index }) => (variety(index) > variety(at) ? index : at), 0);
  let at = best ? text.lastIndexOf(" ", best - 25) + 1 : 0;
  const stop = `${text} `.indexOf(" ", Math.min(at + 125, text.length));
  const parts = [at ? "… " : ""];
  for (const hit of from(at, stop - at)) {
    parts.push(parts.pop() + text.slice(at, hit.index), hit[0], "");
    at = hit.index + hit[0].length;
  }
  parts.push(parts.pop() + text.slice(at, stop) + (stop < text.length ? " …" : ""));
  return parts;
}

const field = document.querySelector("input[type=search]");
const found = document.getElementById("found");
const root = document.body.dataset.root;

function element(name, ...children) {
  const made = document.createElement(name);
  made.append(...children);
  return made;
}

let loading;

// The index holds the text of all pages, so it is loaded only for a search.
function loadIndex() {
  return (loading ??= new Promise((onload) => {
    const src = `${root}index.js?v=${document.body.dataset.version}`;
    document.head.append(Object.assign(element("script"), { src, onload }));
  }));
}

async function show() {
  await loadIndex();
  const query = field.value.trim();
  const items = search(query).map((row) => {
    const place = row.url.includes("#") ? `${row.section} › ${row.page}` : row.section;
    const text = excerpt(row.text.replaceAll("`", ""), query).map((part, at) => (at % 2 ? element("mark", part) : part));
    const link = element("a", element("strong", row.title), " ", element("small", place), element("p", ...text));
    link.href = root + row.url;
    return element("li", link);
  });
  found.replaceChildren(...(items.length ? items : [element("li", "No results.")]));
  found.hidden = !query;
  found.scrollTop = 0;
}

field.addEventListener("focus", loadIndex);
field.addEventListener("input", show);
document.addEventListener("click", (event) => {
  if (event.target !== field) found.hidden = true;
  else if (field.value) show();
});
document.addEventListener("keydown", (event) => {
  if (event.key === "/" && document.activeElement !== field) {
    event.preventDefault();
    field.focus();
  } else if (event.key === "Escape") {
    field.value = "";
    found.hidden = true;
  } else if (event.key === "Enter" && document.activeElement === field) {
    show().then(() => found.querySelector("a")?.click());
  } else if (event.key === "ArrowDown" || event.key === "ArrowUp") {
    const links = [field, ...found.querySelectorAll("a")];
    const at = links.indexOf(document.activeElement);
    if (at < 0 || found.hidden) return;
    event.preventDefault();
    links[(at + (event.key === "ArrowDown" ? 1 : links.length - 1)) % links.length].focus();
  }
});
