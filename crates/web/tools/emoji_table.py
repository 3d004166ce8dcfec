"""Writes app/emoji/table.json from the data of emoji-data-python, which has Slack's names.

    pip install emoji-data-python==1.6.0
    python crates/web/tools/emoji_table.py

The table maps each category to its rows. app/emoji/table.js describes a row.
"""

import json
from importlib.resources import files
from pathlib import Path

# Names that Slack or the page's first releases accept, and that the data lacks.
ALIASES = {
    "slightly_smiling_face": ["simple_smile"],
    "rolling_on_the_floor_laughing": ["rofl"],
    "face_with_rolling_eyes": ["roll_eyes"],
    "face_palm": ["facepalm"],
    "thinking_face": ["thinking"],
}


def picture(entry):
    return "".join(chr(int(code, 16)) for code in entry["unified"].split("-"))


def row(entry):
    name = entry["short_name"]
    names = dict.fromkeys([name, *entry["short_names"], *ALIASES.get(name, [])])
    title = entry["name"].lower()
    is_repeated = title == name.replace("_", " ").replace("-", " ")
    tones = entry.get("skin_variations", {})
    toned = [tones.get("1F3FB") or tones.get("1F3FB-1F3FB"), tones.get("1F3FB-1F3FC")]
    return [picture(entry), " ".join(names), "" if is_repeated else title, *(picture(one) for one in toned if one)]


def main():
    entries = json.loads((files("emoji_data_python") / "data" / "emoji.json").read_text(encoding="utf-8"))
    categories = {}
    for entry in sorted(entries, key=lambda entry: entry["sort_order"]):
        line = json.dumps(row(entry), ensure_ascii=False, separators=(",", ":"))
        categories.setdefault(entry["category"], []).append(line)
    parts = [f'"{category}":[\n' + ",\n".join(lines) + "]" for category, lines in categories.items()]
    path = Path(__file__).parent.parent / "app" / "emoji" / "table.json"
    path.write_text("{" + ",\n".join(parts) + "}\n", encoding="utf-8")


if __name__ == "__main__":
    main()
