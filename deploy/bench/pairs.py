"""Measures Bindery and another program in alternating runs, and computes the ratio for each run."""
import statistics


def in_turn(runs, contestants):
    """Calls each of the named functions so often, another one first each time; what they returned, by name."""
    names, values = list(contestants), {name: [] for name in contestants}
    for run in range(runs):
        first = run % len(names)
        for name in names[first:] + names[:first]:
            values[name].append(contestants[name]())
    return values


def rounded(values):
    """Their median and extremes, to four digits or the unit."""
    spread = {"median": statistics.median(values), "least": min(values), "greatest": max(values)}
    return {name: round(value) if value >= 1000 else float(f"{value:.4g}") for name, value in spread.items()}


class Ratios:
    """How many times as fast Bindery is: one row for each thing that both do."""

    def __init__(self):
        self.rows = []

    def add(self, what, other, unit, ours, theirs):
        """`unit` is "s" for seconds, where less is better, or that of a rate."""
        ratios = [b / a if unit == "s" else a / b for a, b in zip(ours, theirs)]
        row = {"what": what, "beside": other, "unit": unit, "bindery": rounded(ours), "other": rounded(theirs), "ratio": rounded(ratios), "runs": len(ratios)}
        self.rows.append(row)
        print(self.line(row), flush=True)

    @staticmethod
    def line(row):
        form = "{:,.4f}" if row["unit"] == "s" else "{:,.0f}"
        ratio = row["ratio"]
        return (f"| {row['what']}, {row['unit']} | {form.format(row['bindery']['median'])} | {row['beside']}: {form.format(row['other']['median'])} "
                f"| {ratio['median']:.2f} ({ratio['least']:.2f} to {ratio['greatest']:.2f}) |")

    def table(self):
        return "\n".join(["| what | Bindery | beside it | times as fast |", "|---|---|---|---|", *map(self.line, self.rows)])
