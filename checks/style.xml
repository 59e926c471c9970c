<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN" "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- How our sources look: google-java-format's layout with 120 columns. What a rule means: checkstyle.org/checks.html -->
<module name="Checker">
  <module name="FileTabCharacter"/>
  <module name="NewlineAtEndOfFile"/>
  <module name="LineLength">
    <property name="max" value="120"/>
  </module>
  <module name="RegexpSingleline">
    <property name="format" value="\s+$"/>
    <property name="message" value="Blanks at the end of the line."/>
  </module>
  <module name="RegexpSingleline">
    <property name="format" value="^\s*/\*\*"/>
    <property name="message" value="Documentation comments start with ///."/>
  </module>
  <module name="SuppressionSingleFilter">
    <!-- the layout of a switch that continues a line is unknown to the rule -->
    <property name="checks" value="Indentation"/>
    <property name="message" value="'(case|switch)"/>
  </module>
  <module name="TreeWalker">
    <!-- names -->
    <module name="ConstantName"/>
    <module name="LocalVariableName"/>
    <module name="MemberName"/>
    <module name="MethodName"/>
    <module name="OneTopLevelClass"/>
    <module name="OuterTypeFilename"/>
    <module name="ParameterName"/>
    <module name="TypeName"/>
    <!-- imports: static ones, a blank line, the others, each sorted -->
    <module name="AvoidStarImport"/>
    <module name="CustomImportOrder">
      <property name="customImportOrderRules" value="STATIC###THIRD_PARTY_PACKAGE"/>
      <property name="sortImportsInGroupAlphabetically" value="true"/>
    </module>
    <module name="IllegalImport">
      <property name="illegalPkgs" value=""/>
      <property name="illegalClasses" value="io.netty.handler.codec.http.EmptyHttpHeaders"/>
      <!-- It and its superclass HttpHeaders initialize each other. Netty's own code begins with the superclass. -->
      <message key="import.illegal"
        value="{0} can deadlock with an event loop during class initialization; use DefaultHttpHeaders."/>
    </module>
    <module name="RedundantImport"/>
    <module name="UnusedImports"/>
    <!-- lines -->
    <module name="CommentsIndentation"/>
    <module name="EmptyLineSeparator">
      <property name="allowMultipleEmptyLines" value="false"/>
      <property name="allowNoEmptyLineBetweenFields" value="true"/>
    </module>
    <module name="Indentation">
      <property name="arrayInitIndent" value="2"/>
      <property name="basicOffset" value="2"/>
      <property name="braceAdjustment" value="2"/>
      <property name="caseIndent" value="2"/>
      <property name="lineWrappingIndentation" value="4"/>
      <property name="throwsIndent" value="4"/>
    </module>
    <module name="MultipleVariableDeclarations"/>
    <module name="OneStatementPerLine"/>
    <module name="OperatorWrap">
      <property name="tokens" value="LAND,LOR,PLUS,MINUS,QUESTION"/>
    </module>
    <module name="SeparatorWrap">
      <property name="option" value="nl"/>
      <property name="tokens" value="DOT"/>
    </module>
    <!-- braces, blanks and the like -->
    <module name="ArrayTypeStyle"/>
    <module name="GenericWhitespace"/>
    <module name="LeftCurly"/>
    <module name="MethodParamPad"/>
    <module name="ModifierOrder"/>
    <module name="NeedBraces"/>
    <module name="NoWhitespaceAfter"/>
    <module name="NoWhitespaceBefore"/>
    <module name="ParenPad"/>
    <module name="RedundantModifier"/>
    <module name="RightCurly"/>
    <module name="SingleSpaceSeparator"/>
    <module name="UpperEll"/>
    <module name="WhitespaceAfter"/>
    <module name="WhitespaceAround">
      <property name="allowEmptyCatches" value="true"/>
      <property name="allowEmptyConstructors" value="true"/>
      <property name="allowEmptyLambdas" value="true"/>
      <property name="allowEmptyMethods" value="true"/>
      <property name="allowEmptySwitchBlockStatements" value="true"/>
      <property name="allowEmptyTypes" value="true"/>
    </module>
  </module>
</module>
