// The fields of a form. `more` may have value, hint, placeholder, suggestions, detail (shown above it), isOptional,
// when(values) for a field that applies only sometimes, and role for one that not everybody who may run the action may set.
import { at, box, make } from "../ui/dom.js";
import { asChoices, options } from "../ui/table.js";

export const textField = (name, label, more = {}) => ({ type: "text", name, label, ...more });
export const choiceField = (name, label, choices, more = {}) => ({ name, label, choices, isOptional: true, ...more });
export const checkField = (name, label, more = {}) => ({ type: "checkbox", name, label, isOptional: true, ...more });

export const acceptLossField = ({ name, damaged }) =>
  damaged && checkField("acceptLoss", `Go on although ${name} is damaged, and may have lost data`);

export function drawField({ type, name, label, value, hint, placeholder, choices, suggestions, detail }) {
  const id = `field-${name}`;
  const common = { id, "aria-describedby": hint && `${id}-hint` };
  const verbatim = {
    autocomplete: type === "password" ? "new-password" : "off",
    autocapitalize: "none",
    spellcheck: "false",
  };
  const control = choices
    ? make("select", common, options(choices, String(value)))
    : make(type === "lines" ? "textarea" : "input", {
        ...common,
        ...verbatim,
        type,
        placeholder,
        [type === "checkbox" ? "checked" : "value"]: value,
        list: suggestions && `${id}-list`,
      });
  return box(
    type === "checkbox" ? "field check" : "field",
    detail,
    make("label", { for: id }, label),
    control,
    suggestions && make("datalist", { id: `${id}-list` }, options(asChoices(suggestions))),
    hint && make("small", { id: `${id}-hint` }, hint),
  );
}

function valueOf({ type, checked, value }) {
  if (type === "checkbox") return checked;
  return type === "password" ? value : value.trim();
}

/** The values by name. Hides the fields that don't apply, and throws if a needed one is empty. */
export function readFields(fields) {
  const values = {};
  for (const { name, when } of fields) {
    const control = at(`field-${name}`);
    const applies = when?.(values) ?? true;
    control.parentElement.hidden = !applies;
    if (applies) values[name] = valueOf(control);
  }
  const lacking = fields.find((field) => !field.isOptional && values[field.name] === "");
  if (lacking) throw new Error(`Fill in “${lacking.label}”.`);
  return values;
}
