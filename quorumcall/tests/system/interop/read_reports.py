"""Reads reports with openpyxl and DuckDB, and prints each one's rows as JSON: read_reports.py FILE…"""

import json
import sys

import duckdb
import openpyxl


def workbook(file):
    cells = list(openpyxl.load_workbook(file).active.iter_rows())
    assert not any(cell.data_type == "f" for row in cells for cell in row), "a text is a formula"
    names, *rows = [[cell.value for cell in row] for row in cells]
    return names, rows


def table(source):
    found = duckdb.sql(f"FROM {source}")
    # Converts instants to the centre's time zone, to match the other formats.
    columns = [
        f'"{name}"::TIMESTAMP' if str(kind) == "TIMESTAMP WITH TIME ZONE" else f'"{name}"'
        for name, kind in zip(found.columns, found.types)
    ]
    return found.columns, found.project(", ".join(columns)).fetchall()


def read(file):
    if file.endswith(".xlsx"):
        return workbook(file)
    if file.endswith("-comma.csv"):
        return table(f"read_csv('{file}', decimal_separator = ',')")
    return table(f"'{file}'")


duckdb.sql("SET TimeZone = 'Europe/Kyiv'")
for file in sys.argv[1:]:
    names, rows = read(file)
    print(json.dumps([dict(zip(names, row)) for row in rows], default=str))
