package io.pontoon.common.lua.syntax;

import io.pontoon.common.lua.syntax.Expression.Binary;
import io.pontoon.common.lua.syntax.Expression.Call;
import io.pontoon.common.lua.syntax.Expression.Concat;
import io.pontoon.common.lua.syntax.Expression.Constant;
import io.pontoon.common.lua.syntax.Expression.Constructor;
import io.pontoon.common.lua.syntax.Expression.Field;
import io.pontoon.common.lua.syntax.Expression.Global;
import io.pontoon.common.lua.syntax.Expression.Index;
import io.pontoon.common.lua.syntax.Expression.Lambda;
import io.pontoon.common.lua.syntax.Expression.Local;
import io.pontoon.common.lua.syntax.Expression.Logical;
import io.pontoon.common.lua.syntax.Expression.Method;
import io.pontoon.common.lua.syntax.Expression.Parenthesized;
import io.pontoon.common.lua.syntax.Expression.Surplus;
import io.pontoon.common.lua.syntax.Expression.Unary;
import io.pontoon.common.lua.syntax.Expression.Upvalue;
import io.pontoon.common.lua.syntax.Expression.Varargs;
import java.util.ArrayList;
import java.util.List;

/** The grammar of Lua 5.1 (manual, section 8) by recursive descent. */
public final class Parser {
  /** Lua's limit, which also bounds the Java stack. */
  private static final int NESTING_MAX = 200;

  private final Lexer lexer;
  private FunctionScope scope;
  private int nesting;

  private Parser(String source) {
    lexer = new Lexer(source);
    scope = new FunctionScope(null, lexer, 0);
    scope.surplus = Surplus.VARARGS;
  }

  /**
   * The chunk as a function without parameters.
   *
   * @throws SyntaxException at the first error
   */
  public static Lambda parse(String source) {
    Parser parser = new Parser(source);
    List<Statement> body = parser.statements();
    parser.lexer.expect(Token.END);
    return new Lambda(List.of(), 0, Surplus.VARARGS, List.of(), body);
  }

  private void descend() {
    if (++nesting > NESTING_MAX) {
      throw new SyntaxException(lexer.line(), "chunk has too many syntax levels");
    }
  }

  private boolean isBlockEnd() {
    return switch (lexer.kind()) {
      case "else", "elseif", "end", "until", Token.END -> true;
      default -> false;
    };
  }

  private List<Statement> statements() {
    descend();
    List<Statement> statements = new ArrayList<>();
    boolean last = false;
    while (!last && !isBlockEnd()) {
      last = lexer.is("return") || lexer.is("break");
      statements.add(statement());
      lexer.accept(";");
    }
    nesting--;
    return statements;
  }

  private List<Statement> block(List<Variable> variables) {
    int outside = scope.visibleCount();
    scope.show(variables);
    List<Statement> body = statements();
    scope.hideFrom(outside);
    return body;
  }

  private Statement statement() {
    int line = lexer.line();
    return switch (lexer.kind()) {
      case "if" -> conditional(line);
      case "while" -> whileLoop(line);
      case "do" -> doBlock(line);
      case "for" -> forLoop(line);
      case "repeat" -> repeatLoop(line);
      case "function" -> functionStatement(line);
      case "local" -> declaration();
      case "return" -> returnStatement();
      case "break" -> breakStatement();
      default -> callOrAssignment();
    };
  }

  private Statement conditional(int line) {
    List<Statement.Branch> branches = new ArrayList<>();
    do {
      lexer.take();
      Expression condition = expression();
      lexer.expect("then");
      branches.add(new Statement.Branch(condition, block(List.of())));
    } while (lexer.is("elseif"));
    List<Statement> otherwise = lexer.accept("else") ? block(List.of()) : List.of();
    lexer.close("end", "if", line);
    return new Statement.If(branches, otherwise);
  }

  private Statement doBlock(int line) {
    lexer.take();
    List<Statement> body = block(List.of());
    lexer.close("end", "do", line);
    return new Statement.Do(body);
  }

  private Statement whileLoop(int line) {
    lexer.take();
    Expression condition = expression();
    return new Statement.While(condition, loopBody(List.of(), "while", line));
  }

  private List<Statement> loopBody(List<Variable> variables, String keyword, int line) {
    lexer.expect("do");
    scope.openLoops++;
    List<Statement> body = block(variables);
    scope.openLoops--;
    lexer.close("end", keyword, line);
    return body;
  }

  private Statement repeatLoop(int line) {
    lexer.take();
    int outside = scope.visibleCount();
    scope.openLoops++;
    List<Statement> body = statements();
    scope.openLoops--;
    lexer.close("until", "repeat", line);
    Expression condition = expression();
    scope.hideFrom(outside);
    return new Statement.Repeat(body, condition);
  }

  private Statement forLoop(int line) {
    lexer.take();
    List<Variable> variables = new ArrayList<>();
    for (int i = 0; i < Statement.LOOP_SLOTS; i++) {
      scope.declare(variables, "(for state)");
    }
    scope.declare(variables, lexer.name());
    if (lexer.accept("=")) {
      return numericFor(variables, line);
    }
    if (!lexer.is(",") && !lexer.is("in")) {
      throw lexer.error("'=' or 'in' expected");
    }
    while (lexer.accept(",")) {
      scope.declare(variables, lexer.name());
    }
    lexer.expect("in");
    int valuesLine = lexer.line();
    List<Expression> values = expressions();
    List<Variable> named = variables.subList(Statement.LOOP_SLOTS, variables.size());
    return new Statement.GenericFor(named, values, loopBody(variables, "for", line), valuesLine);
  }

  private Statement numericFor(List<Variable> variables, int line) {
    Expression start = expression();
    lexer.expect(",");
    Expression limit = expression();
    Expression step = lexer.accept(",") ? expression() : new Constant(1.0);
    int doLine = lexer.line();
    return new Statement.NumericFor(
        variables.getLast(), List.of(start, limit, step), loopBody(variables, "for", line), doLine);
  }

  private Statement functionStatement(int line) {
    lexer.take();
    Expression target = scope.resolve(lexer.name());
    while (lexer.is(".")) {
      target = member(target);
    }
    boolean isMethod = lexer.is(":");
    if (isMethod) {
      target = member(target);
    }
    return new Statement.Assign(List.of(assigned(target)), List.of(function(isMethod, line)), line);
  }

  private Statement declaration() {
    lexer.take();
    List<Variable> variables = new ArrayList<>();
    if (lexer.accept("function")) {
      scope.declare(variables, lexer.name());
      scope.show(variables);
      return new Statement.DeclareFunction(variables.getFirst(), function(false, lexer.line()));
    }
    do {
      scope.declare(variables, lexer.name());
    } while (lexer.accept(","));
    List<Expression> values = lexer.accept("=") ? expressions() : List.of();
    for (int i = 0; i < Math.min(variables.size(), values.size()); i++) {
      variables.get(i).initializer = values.get(i);
    }
    scope.show(variables);
    return new Statement.Declare(variables, values);
  }

  private Statement returnStatement() {
    lexer.take();
    return new Statement.Return(isBlockEnd() || lexer.is(";") ? List.of() : expressions());
  }

  private Statement breakStatement() {
    lexer.take();
    if (scope.openLoops == 0) {
      throw lexer.error("no loop to break");
    }
    return new Statement.Break();
  }

  private Statement callOrAssignment() {
    Expression first = suffixed();
    if (first instanceof Call call) {
      return new Statement.Invoke(call);
    }
    List<Expression> targets = new ArrayList<>(List.of(assigned(first)));
    while (lexer.accept(",")) {
      scope.checkRoom(targets.size() - 1, NESTING_MAX - nesting, "variables in assignment");
      targets.add(assigned(suffixed()));
    }
    lexer.expect("=");
    return new Statement.Assign(targets, expressions(), lexer.lastLine());
  }

  private Expression assigned(Expression target) {
    switch (target) {
      case Local local -> local.variable().reassigned = true;
      case Upvalue upvalue -> upvalue.variable().reassigned = true;
      case Global _, Index _ -> {}
      default -> throw lexer.error("syntax error");
    }
    return target;
  }

  private Lambda function(boolean isMethod, int line) {
    scope = new FunctionScope(scope, lexer, line);
    List<Variable> parameters = new ArrayList<>();
    if (isMethod) {
      scope.declare(parameters, "self");
    }
    lexer.expect("(");
    if (!lexer.is(")")) {
      do {
        scope.declare(parameters, parameter());
      } while (scope.surplus == Surplus.DROPPED && lexer.accept(","));
    }
    lexer.expect(")");
    List<Statement> body = block(parameters);
    lexer.close("end", "function", line);
    int named = parameters.size() - (scope.surplus == Surplus.DROPPED ? 0 : 1);
    Lambda function = new Lambda(parameters, named, scope.surplus, scope.captures, body);
    scope = scope.enclosing;
    return function;
  }

  private String parameter() {
    if (lexer.accept("...")) {
      scope.surplus = Surplus.TABLE;
      return "arg";
    }
    if (!lexer.is(Token.NAME)) {
      throw lexer.error("<name> or '...' expected");
    }
    return lexer.name();
  }

  private List<Expression> expressions() {
    List<Expression> list = new ArrayList<>();
    Expression last = expression();
    while (lexer.accept(",")) {
      list.add(readHere(last));
      last = expression();
    }
    list.add(last);
    return list;
  }

  /**
   * Moves the reading of a field or a global to the line of the last token. Lua emits it only when
   * it has seen what the value is for, and its errors name that line.
   */
  private Expression readHere(Expression value) {
    return switch (value) {
      case Global global -> new Global(global.name(), lexer.lastLine());
      case Index index -> new Index(index.table(), index.key(), lexer.lastLine());
      default -> value;
    };
  }

  private Expression expression() {
    return tighterThan(0);
  }

  private Expression tighterThan(int precedence) {
    descend();
    Expression left = operand();
    for (Operator operator = Operator.of(lexer.kind());
        operator != null && operator.left > precedence;
        operator = Operator.of(lexer.kind())) {
      lexer.take();
      left = join(operator, readHere(left), tighterThan(operator.right));
    }
    nesting--;
    return left;
  }

  private Expression join(Operator operator, Expression left, Expression right) {
    if (left instanceof Logical chain && chain.operator() == operator) {
      chain.operands().add(right);
      return chain;
    }
    if (right instanceof Concat chain && operator == Operator.CONCAT) {
      chain.operands().addFirst(left);
      return chain;
    }
    return switch (operator) {
      case AND, OR -> new Logical(operator, new ArrayList<>(List.of(left, right)));
      case CONCAT -> new Concat(new ArrayList<>(List.of(left, right)), lexer.lastLine());
      default -> new Binary(operator, left, right, lexer.lastLine());
    };
  }

  private Expression operand() {
    return switch (lexer.kind()) {
      case "not", "-", "#" ->
          new Unary(lexer.take().kind(), tighterThan(Operator.UNARY_PRECEDENCE), lexer.lastLine());
      case Token.NUMBER, Token.STRING, "nil" -> new Constant(lexer.take().value());
      case "true", "false" -> new Constant(Boolean.valueOf(lexer.take().kind()));
      case "..." -> varargs();
      case "{" -> constructor();
      case "function" -> {
        lexer.take();
        yield function(false, lexer.line());
      }
      default -> suffixed();
    };
  }

  private Expression varargs() {
    if (scope.surplus == Surplus.DROPPED) {
      throw lexer.error("cannot use '...' outside a vararg function");
    }
    scope.surplus = Surplus.VARARGS;
    lexer.take();
    return new Varargs();
  }

  private Expression prefix() {
    if (lexer.is(Token.NAME)) {
      return scope.resolve(lexer.name());
    }
    int line = lexer.line();
    if (!lexer.accept("(")) {
      throw lexer.error("unexpected symbol");
    }
    Expression inner = expression();
    lexer.close(")", "(", line);
    return new Parenthesized(readHere(inner));
  }

  private Expression suffixed() {
    Expression value = prefix();
    while (true) {
      switch (lexer.kind()) {
        case "." -> value = member(value);
        case "[" -> value = new Index(value, bracketed(), lexer.lastLine());
        case ":" -> {
          lexer.take();
          String name = lexer.name();
          value = call(new Method(readHere(value), name, lexer.lastLine()));
        }
        case "(", "{", Token.STRING -> value = call(value);
        default -> {
          return value;
        }
      }
    }
  }

  private Expression member(Expression table) {
    lexer.take();
    return new Index(table, new Constant(lexer.name()), lexer.lastLine());
  }

  private Expression bracketed() {
    lexer.take();
    Expression key = expression();
    lexer.expect("]");
    return key;
  }

  private Call call(Expression function) {
    int line = lexer.line();
    if (lexer.is("{") || lexer.is(Token.STRING)) {
      return new Call(function, List.of(operand()), line);
    }
    if (!lexer.is("(")) {
      throw lexer.error("function arguments expected");
    }
    if (line != lexer.lastLine()) {
      throw lexer.error("ambiguous syntax (function call x new statement)");
    }
    lexer.take();
    if (lexer.accept(")")) {
      return new Call(function, List.of(), line);
    }
    List<Expression> arguments = expressions();
    lexer.close(")", "(", line);
    arguments.add(readHere(arguments.removeLast()));
    return new Call(function, arguments, line);
  }

  private Expression constructor() {
    int line = lexer.line();
    lexer.take();
    List<Field> fields = new ArrayList<>();
    while (!lexer.is("}")) {
      readLastItemHere(fields);
      fields.add(new Field(fieldKey(), expression(), lexer.lastLine()));
      if (!lexer.accept(",") && !lexer.accept(";")) {
        break;
      }
    }
    lexer.close("}", "{", line);
    readLastItemHere(fields);
    return new Constructor(fields);
  }

  private void readLastItemHere(List<Field> fields) {
    if (!fields.isEmpty() && fields.getLast().key() == null) {
      fields.add(new Field(null, readHere(fields.removeLast().value()), lexer.lastLine()));
    }
  }

  private Expression fieldKey() {
    boolean named = lexer.is(Token.NAME) && lexer.isFollowedBy("=");
    if (!named && !lexer.is("[")) {
      return null;
    }
    Expression key = named ? new Constant(lexer.name()) : bracketed();
    lexer.expect("=");
    return key;
  }
}
