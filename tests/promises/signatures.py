# SPDX-License-Identifier: Apache-2.0
"""signatures.py PACKAGE: prints a line for each public function, parameter and attribute of the Python package.

It reads the source, so that it needs neither pyarrow nor pyspark.
"""
import ast
import sys
from pathlib import Path


def describe(name, node):
    yield name
    if isinstance(node, ast.ClassDef):
        attributes = [each.target.id for each in node.body if isinstance(each, ast.AnnAssign)]
        yield from (f'{name} attribute {place} {attribute}' for place, attribute in enumerate(attributes))
        for each in node.body:
            if isinstance(each, ast.FunctionDef) and not each.name.startswith('_'):
                yield from describe(f'{name}.{each.name}', each)
        return
    given = node.args
    defaults = [None] * (len(given.args) - len(given.defaults)) + given.defaults + given.kw_defaults
    for place, (parameter, default) in enumerate(zip(given.args + given.kwonlyargs, defaults)):
        where = place if place < len(given.args) else 'keyword'
        yield f'{name} {where} {parameter.arg}' + (f'={ast.unparse(default)}' if default else '')
        # A parameter that has become optional can still be given.
        if default and where != 'keyword':
            yield f'{name} {where} {parameter.arg}'
    yield from (f'{name} {sign}' for sign, rest in (('*', given.vararg), ('**', given.kwarg)) if rest)


def main(package):
    modules = {path.stem: ast.parse(path.read_text(encoding='utf-8')).body for path in Path(package).glob('*.py')}
    public = next(ast.literal_eval(node.value) for node in modules['__init__'] if ast.unparse(node).startswith('__all__'))
    for module, body in modules.items():
        prefix, names = ('kmeta.spark', ('ship', 'records', 'state', 'findings')) if module == 'spark' else ('kmeta', public)
        for node in body:
            if getattr(node, 'name', None) in names:
                print(*describe(f'{prefix}.{node.name}', node), sep='\n')


if __name__ == '__main__':
    main(sys.argv[1])
